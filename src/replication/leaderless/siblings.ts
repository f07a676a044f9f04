/**
 * The versions of one key, and how two copies of them are joined (merged), with dotted version vectors. Each version has a
 * unique *dot*, such as n1:2, and each copy has a clock of all dots that it has seen. Concurrent versions stay as
 * *siblings*:
 *
 *     copy a               copy b               join
 *     milk (n1:1)          eggs (n1:2)          eggs         b has seen n1:1 and lacks it, so milk was replaced
 *     milk (n1:1)          ham (n2:1)           milk, ham    neither copy has seen the other's version
 *
 * The other rules (`lww`, `vectors`, `single`) can lose writes, and exist for comparison.
 */
import { zeroPosition, type Position } from '../log/position.ts';
import {
  covers,
  includesClock,
  joinClocks,
  positionOfDot,
  type Dot,
  type VersionVector,
} from '../causality/version-vector.ts';
import type { versionRules } from './version-rules.ts';

/** One version of a key. */
export interface Sibling extends Dot {
  /** The time at the node that made the version. */
  readonly wall: number;
  /** Null: the version is a tombstone, which the deletion of the key left. */
  readonly value: string | null;
  /** The idempotency key of the write, if its client gave one. */
  readonly client?: string;
  readonly seq?: number;
  /** With `vectors`: the context of the write, joined with its dot. */
  readonly vector?: VersionVector;
  /** With `single`: the highest version number that the client had read. The number of a version is its counter. */
  readonly read?: number;
}

/**
 * A key at one node: the versions that no known write has replaced, the oldest first, and a clock that covers these and
 * all replaced ones. Equal contents are equal as JSON, because digests compare that text.
 */
export interface KeyVersions {
  readonly clock: VersionVector;
  readonly siblings: readonly Sibling[];
  /**
   * The *floor* of the key's partition: a clock that stands for the tombstones that were collected there. Each version that
   * it covers is among the siblings, or was replaced. Messages carry it with the versions, but a stored row does not.
   */
  readonly floor?: VersionVector;
}

/** `dotted` keeps all versions that were written without knowledge of each other, and `lww` only the newest one. */
export type VersionRule = keyof typeof versionRules;

export const noVersions: KeyVersions = { clock: [], siblings: [] };

/** `text`: a stored row, or null if there is none. */
export function parseVersions(text: string | null): KeyVersions {
  return text === null ? noVersions : (JSON.parse(text) as KeyVersions);
}

export function highestCounter(clock: VersionVector): number {
  return Math.max(0, ...clock.map(([, counter]) => counter));
}

/** Covers the siblings, and all versions that are known to be replaced. */
export function knownClock({ clock, floor = [] }: KeyVersions): VersionVector {
  return joinClocks(clock, floor);
}

export function withFloor({ clock, siblings }: KeyVersions, floor: VersionVector = []): KeyVersions {
  return floor.length === 0 ? { clock, siblings } : { clock, siblings, floor };
}

/**
 * Joins the versions that two nodes have of a key. A version stays if both have it, or if the node without it has not seen
 * it yet. With `dotted`, the clock of that node says so. The other rules compare the versions with each other.
 *
 * A join has no limit on siblings. If those of several nodes together exceed 64 MiB, no message can carry the key.
 */
export function joinVersions(a: KeyVersions, b: KeyVersions, rule: VersionRule): KeyVersions {
  if (a === noVersions || isOutdatedBy(a, b, rule)) return b;
  const hasSeen = ({ clock, floor = [] }: KeyVersions, version: Dot): boolean =>
    covers(floor, version) || (rule === 'dotted' && covers(clock, version));
  const siblings = survivorsOf(rule, [
    ...a.siblings.filter((version) => hasVersion(b, version) || !hasSeen(b, version)),
    ...b.siblings.filter((version) => !hasVersion(a, version) && !hasSeen(a, version)),
  ]);
  const clock = joinClocks(a.clock, b.clock);
  return withFloor({ clock, siblings }, joinClocks(a.floor ?? [], b.floor ?? []));
}

/** The fast path of a join: `b` equals `a` or descends from it, so the join is just `b`. */
function isOutdatedBy(a: KeyVersions, b: KeyVersions, rule: VersionRule): boolean {
  if (rule !== 'dotted' || a.floor !== undefined || !includesClock(b.clock, a.clock)) return false;
  return b.siblings.every((version) => hasVersion(a, version) || !covers(a.clock, version));
}

/**
 * The key after a write. With `dotted`, the write replaces the versions that its context covers, and no others: a
 * version that its client has not read stays beside it. With `lww` the context does not count, and an older version
 * never replaces a newer one.
 */
export function writeVersion(
  old: KeyVersions,
  version: Sibling,
  context: VersionVector,
  rule: VersionRule,
): KeyVersions {
  const dot = [[version.actor, version.counter]] as const;
  const vector = rule === 'lww' ? dot : joinClocks(context, dot);
  const remaining =
    rule === 'dotted' ? old.siblings.filter((sibling) => !covers(context, sibling)) : old.siblings;

  let added = version;
  if (rule === 'vectors') added = { ...version, vector };
  if (rule === 'single') added = { ...version, read: Math.min(highestCounter(context), version.counter - 1) };

  const siblings = survivorsOf(rule, [...remaining, added]);
  return withFloor({ clock: joinClocks(old.clock, vector), siblings }, old.floor);
}

/** For each rule, whether version `a` replaces another version `b`. Each relation is transitive. */
const replaces: Readonly<Record<Exclude<VersionRule, 'dotted'>, (a: Sibling, b: Sibling) => boolean>> = {
  lww: (a, b) => compareAge(a, b) > 0,
  // Each version has a plain version vector, so the second of two concurrent writes through one node hides the first.
  // Only contexts that were typed by hand can make two vectors equal.
  vectors: (a, b) => includesClock(a.vector!, b.vector!) && !includesClock(b.vector!, a.vector!),
  // A version has one number, and replaces all numbers up to the one that its client read. That is right for one
  // replica, but two nodes can give the same number to different writes. Then all nodes must choose the same one.
  single: (a, b) => {
    if (a.counter !== b.counter) return a.read! >= b.counter;
    return (a.read! - b.read! || compareAge(a, b)) > 0;
  },
};

/** The versions that no other one replaces, the oldest first. */
function survivorsOf(rule: VersionRule, all: readonly Sibling[]): readonly Sibling[] {
  if (all.length <= 1) return all;
  const left = rule === 'dotted' ? all : all.filter((b) => !all.some((a) => replaces[rule](a, b)));
  return left.toSorted(compareAge);
}

/** True if the key needs no row, because it has no version, and the floor says all that its clock would. */
export function isCollected({ clock, siblings }: KeyVersions, floor: VersionVector = []): boolean {
  return siblings.length === 0 && includesClock(floor, clock);
}

/** True if a node with `local` would store nothing new after a join with `other`. */
export function containsVersions(local: KeyVersions, other: KeyVersions, rule: VersionRule): boolean {
  if (sameVersions(local, other)) return true;
  const joined = joinVersions(local, other, rule);
  return sameVersions(joined, local) || (local.clock.length === 0 && isCollected(joined, local.floor));
}

/** True if both have the same clock and the same versions. */
export function sameVersions(a: KeyVersions, b: KeyVersions): boolean {
  return (
    a === b ||
    (a.siblings.length === b.siblings.length &&
      a.siblings.every((version) => hasVersion(b, version)) &&
      includesClock(a.clock, b.clock) &&
      includesClock(b.clock, a.clock))
  );
}

/** The values that the key has, the oldest first. */
export function valuesOf({ siblings }: KeyVersions): readonly string[] {
  return siblings.map(({ value }) => value).filter((value) => value !== null);
}

/** The newest value, for clients that know one value for each key, such as those of Redis. */
export function oneValueOf(versions: KeyVersions): string | null {
  return valuesOf(versions).at(-1) ?? null;
}

/** The position of the newest version; `zeroPosition` if there is none. */
export function newestPosition({ siblings }: KeyVersions): Position {
  const newest = siblings.at(-1);
  return newest === undefined ? zeroPosition : positionOfDot(newest);
}

export function hasVersion({ siblings }: KeyVersions, { actor, counter }: Dot): boolean {
  return siblings.some((sibling) => sibling.actor === actor && sibling.counter === counter);
}

/**
 * The clocks of nodes differ, so several versions can have the same time. The dot decides between them, because all
 * nodes must agree on the order.
 */
function compareAge(a: Sibling, b: Sibling): number {
  return a.wall - b.wall || a.actor - b.actor || a.counter - b.counter;
}
