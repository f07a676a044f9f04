/**
 * Stores the hints of this node, apart from its own keys. A *hint* is a write that a node keeps for a replica that has
 * missed it; the stored field `home` names that replica. There is one hint for each replica and key: if n2 misses three
 * writes of "cart", this node has one hint with the join (the merged versions) of all three.
 */
import type { NodeId } from '../node-id.ts';
import type { HeldHint } from '../requests/request.ts';
import type { HintRow } from '../store/versions.ts';
import type { LeaderlessCore } from './core.ts';
import { partitionOf } from './ring.ts';
import { joinVersions, noVersions, parseVersions, valuesOf, type KeyVersions } from './siblings.ts';
import type { HintCounts } from './status.ts';

/** Few, because each hint can have large values. */
const maxListed = 20;

export class Hints {
  readonly #core: LeaderlessCore;
  readonly #countByHome: Map<NodeId, number>;
  readonly #counts = { created: 0, delivered: 0, expired: 0, moved: 0 };

  constructor(core: LeaderlessCore) {
    this.#core = core;
    this.#countByHome = new Map(Object.entries(core.store.versions.hints.count()));
    for (const count of this.#countByHome.values()) this.#counts.created += count;
  }

  get counts(): HintCounts {
    return { held: Object.fromEntries(this.#countByHome), ...this.#counts };
  }

  /** The nodes for which there are hints. */
  get homes(): readonly NodeId[] {
    return [...this.#countByHome.keys()];
  }

  /** The join of the hints of a key, for whichever replica. */
  get(key: string): KeyVersions {
    const { store, settings } = this.#core;
    return this.homes
      .map((home) => parseVersions(store.versions.hints.get(home, key)?.text ?? null))
      .reduce((joined, hint) => joinVersions(joined, hint, settings.versions), noVersions);
  }

  /** Joins the versions with an earlier hint, which may have other writes. False: the disk is full. */
  add(home: NodeId, key: string, versions: KeyVersions): boolean {
    const { store, settings, wall, discards } = this.#core;
    const old = store.versions.hints.get(home, key)?.text ?? null;
    const text = JSON.stringify(discards.join(partitionOf(key), parseVersions(old), versions, settings));
    if (text === old) return true;
    if (store.local.isFull()) return false;
    store.versions.hints.set({ home, key, text, wall });

    if (old === null) {
      this.#countByHome.set(home, (this.#countByHome.get(home) ?? 0) + 1);
      this.#counts.created += 1;
    }
    return true;
  }

  /** False if the hint has changed since it was read: then it stays, because it has a newer write. */
  remove({ home, key, text }: HintRow, why: 'delivered' | 'expired' | 'moved'): boolean {
    const { store, clocks } = this.#core;
    if (store.versions.hints.get(home, key)?.text !== text) return false;
    store.versions.hints.remove(home, key);
    clocks.noteHintRemoved(partitionOf(key));

    const left = this.#countByHome.get(home)! - 1;
    if (left === 0) this.#countByHome.delete(home);
    else this.#countByHome.set(home, left);
    this.#counts[why] += 1;
    return true;
  }

  listOldest(): readonly HeldHint[] {
    const { store, wall: now } = this.#core;
    return this.homes
      .flatMap((home) => store.versions.hints.oldest(home, maxListed))
      .toSorted((a, b) => a.wall - b.wall)
      .slice(0, maxListed)
      .map(({ home, key, text, wall }) => ({
        home,
        key,
        values: valuesOf(parseVersions(text)),
        ageMs: Math.max(0, now - wall),
      }));
  }
}
