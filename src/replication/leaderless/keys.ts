import { addHash, subtractHash, type Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';
import { pageOf, type Pair } from '../read-answer.ts';
import type { Result } from '../request.ts';
import type { VersionRow } from '../versions.ts';
import type { LeaderlessCore } from './core.ts';
import { partitionOf } from './ring.ts';
import { joinVersions, noVersions, oneValueOf, sameVersions, type KeyVersions } from './siblings.ts';

/** The number of rows that a scan reads at once. It is small, because values may be large. */
const rowsAtOnce = 64;

/** The keys of this node, in its store. */
export class Keys {
  readonly #core: LeaderlessCore;
  /**
   * For each peer, the sum of the digests of the partitions that both nodes have. Two nodes have equal contents in
   * these partitions if their sums for each other are equal.
   */
  readonly #shared: Map<NodeId, Hash48>;
  /** The same as an object for the status. It is kept, because the status is read far more often than keys change. */
  #shown: Readonly<Record<NodeId, Hash48>> | null = null;
  #size: number;
  #repairs = 0;

  constructor(core: LeaderlessCore) {
    this.#core = core;
    this.#shared = new Map(core.peers.map((peer) => [peer, 0]));
    this.#size = core.store.versions.size();
    core.homes.forEach((_, partition) => this.#add(partition, core.store.versions.digest(partition)));
  }

  get shared(): Readonly<Record<NodeId, Hash48>> {
    return (this.#shown ??= Object.fromEntries(this.#shared));
  }

  /** The number of keys that have a value. */
  get size(): number {
    return this.#size;
  }

  get repairs(): number {
    return this.#repairs;
  }

  get(key: string): KeyVersions {
    const text = this.#core.store.versions.get(key);
    return text === null ? noVersions : (JSON.parse(text) as KeyVersions);
  }

  /** `old`: the result of `get` for this key. */
  set(key: string, old: KeyVersions, versions: KeyVersions): void {
    const { store } = this.#core;
    const partition = partitionOf(key);
    const before = store.versions.digest(partition);
    const live = hasValue(versions);
    store.versions.set({ key, partition, text: JSON.stringify(versions), live });
    this.#add(partition, subtractHash(store.versions.digest(partition), before));
    this.#size += Number(live) - Number(hasValue(old));
  }

  /**
   * Joins the versions of another node with those of this node. False: the disk is full, so this node still lacks some
   * of them.
   */
  join(key: string, versions: KeyVersions, isRepair = false): boolean {
    const own = this.get(key);
    const joined = joinVersions(own, versions, this.#core.settings.versions);
    if (sameVersions(joined, own)) return true;
    if (this.#core.store.local.isFull()) return false;
    this.set(key, own, joined);
    if (isRepair) this.#repairs += 1;
    return true;
  }

  /** The keys of this node in order, each with the value that a client of Redis would read. */
  scan(after: string | null, limit: number): Result {
    return pageOf(
      this.#pairs(after, ({ text, live }) => (live ? oneValueOf(JSON.parse(text) as KeyVersions) : null)),
      limit,
    );
  }

  /** The keys of this node in order, including deleted ones, each with the text that is stored. */
  scanVersions(after: string | null, limit: number): Result {
    const { pairs, more } = pageOf(
      this.#pairs(after, ({ text }) => text),
      limit,
    );
    return { kind: 'version-page', rows: pairs, more };
  }

  *#pairs(after: string | null, show: (row: VersionRow) => string | null): Iterable<Pair> {
    for (let last = after; ;) {
      const rows = this.#core.store.versions.page(last, rowsAtOnce);
      for (const row of rows) {
        const shown = show(row);
        if (shown !== null) yield [row.key, shown];
      }
      if (rows.length < rowsAtOnce) return;
      last = rows.at(-1)!.key;
    }
  }

  #add(partition: number, change: Hash48): void {
    const homes = this.#core.homes[partition]!;
    if (!homes.includes(this.#core.self)) return;
    this.#shown = null;
    for (const home of homes) {
      const sum = this.#shared.get(home);
      if (sum !== undefined) this.#shared.set(home, addHash(sum, change));
    }
  }
}

function hasValue({ siblings }: KeyVersions): boolean {
  return siblings.some(({ value }) => value !== null);
}
