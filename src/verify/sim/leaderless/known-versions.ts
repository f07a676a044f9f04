/**
 * Remembers every version of every key in a leaderless run, with the versions that its client had seen. Disks forget
 * replaced versions, but the rules need them: if x=milk (n1:1) leaves a disk, `isReplaced` looks for a write whose
 * client had seen n1:1.
 *
 * A dot, such as n1:1, names a version by its actor and a counter. A clock is a version vector, which covers dots. The
 * floor of a partition is the clock of those keys whose tombstones were collected.
 */
import { partitionOf } from '../../../replication/leaderless/ring.ts';
import type { Sibling } from '../../../replication/leaderless/siblings.ts';
import { covers, type Dot, type VersionVector } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { GrowingClocks } from './disks.ts';
import type { TriedWrites } from './tries.ts';

/** A version that a node has made. */
export interface KnownVersion extends Sibling {
  readonly key: string;
  /** Its rank among the versions of its key, in the order in which disks got them. */
  readonly index: number;
  /** The versions that its client had seen, which it replaces. */
  readonly context: VersionVector;
}

export class KnownVersions {
  readonly #tries: TriedWrites;
  readonly #byDot = new Map<string, KnownVersion>();
  readonly #byKey = new Map<string, KnownVersion[]>();
  /** By partition: the join of the floors of all disks. */
  readonly #collected: GrowingClocks;

  constructor(tries: TriedWrites, collected: GrowingClocks) {
    this.#collected = collected;
    this.#tries = tries;
  }

  get keys(): Iterable<string> {
    return this.#byKey.keys();
  }

  /** True if the floor of some disk covers the version. Then all natural replicas have had it. */
  isBelowFloor(key: string, dot: Dot): boolean {
    return covers(this.#collected.get(partitionOf(key)), dot);
  }

  /** Leaves out the entries that a floor covers. A floor belongs to a partition, so these may be about other keys. */
  uncollected(key: string, clock: VersionVector): VersionVector {
    return clock.filter(([actor, counter]) => !this.isBelowFloor(key, { actor, counter }));
  }

  listVersions(key: string): readonly KnownVersion[] {
    return this.#byKey.get(key) ?? [];
  }

  /** Null: the version is not known. */
  find(key: string, { actor, counter }: Dot): KnownVersion | null {
    const found = this.#byDot.get(nameDot(partitionOf(key), actor, counter));
    return found?.key === key ? found : null;
  }

  /**
   * Records a version that a node has made. `clock` is the clock of its key, at the node where the version was found
   * first.
   */
  record(key: string, version: Sibling, clock: VersionVector): void {
    const name = nameDot(partitionOf(key), version.actor, version.counter);
    const known = this.#byDot.get(name);
    if (known !== undefined) {
      must(known.key === key && isSameWrite(known, version), 'no two writes have the same dot', () => ({
        dot: name,
        one: `${known.key}=${known.value}`,
        other: `${key}=${version.value}`,
      }));
      return;
    }
    const all = this.#byKey.getOrInsert(key, []);
    // A write that names no context replaces what its node has read for it.
    const context = this.#tries.contextOf(key, version) ?? clockBefore(clock, version);
    const added: KnownVersion = { ...version, key, index: all.length, context };
    this.#byDot.set(name, added);
    all.push(added);
    this.#tries.made(version);
  }

  /** The versions of a key that `clock` covers and `old` does not. */
  between(key: string, old: VersionVector, clock: VersionVector): readonly KnownVersion[] {
    return this.listVersions(key).filter((version) => !covers(old, version) && covers(clock, version));
  }

  /** The versions of all keys of a partition that `clock` covers and `old` does not. */
  *inPartition(partition: number, old: VersionVector, clock: VersionVector): Iterable<KnownVersion> {
    const oldCounters = new Map(old);
    for (const [actor, highest] of clock) {
      for (let counter = highest; counter > (oldCounters.get(actor) ?? 0); counter -= 1) {
        const known = this.#byDot.get(nameDot(partition, actor, counter));
        if (known !== undefined) yield known;
      }
    }
  }

  /** Whether `clock` or a floor covers a write whose client had seen this version. */
  isReplaced(version: KnownVersion, clock: VersionVector): boolean {
    const all = this.#byKey.get(version.key)!;
    const replaces = (other: KnownVersion): boolean =>
      other !== version &&
      covers(other.context, version) &&
      (covers(clock, other) || this.isBelowFloor(other.key, other));
    // The write is usually one of the next ones. Only a version that was replaced within a turn becomes known after the
    // write that replaced it.
    for (let i = version.index + 1; i < all.length; i += 1) if (replaces(all[i]!)) return true;
    return all.slice(0, version.index).some(replaces);
  }
}

/** Disks count their writes by partition, so two keys of a partition cannot share a dot either. */
function nameDot(partition: number, actor: number, counter: number): string {
  return `${partition} ${actor} ${counter}`;
}

function isSameWrite(a: Sibling, b: Sibling): boolean {
  return a.value === b.value && a.wall === b.wall && a.client === b.client && a.seq === b.seq;
}

/** The clock as it was before this version was made. */
function clockBefore(clock: VersionVector, { actor, counter }: Dot): VersionVector {
  return clock.map(([other, highest]) => [other, other === actor ? Math.min(highest, counter - 1) : highest]);
}
