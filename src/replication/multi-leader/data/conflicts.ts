/**
 * Finds conflicts, and records them. Two writes of a key conflict if neither writer had seen the other. If n1 has "Oslo" and
 * receives "Lima", whose context (what its writer had seen) does not cover "Oslo", then "Oslo" is a *rival* of "Lima". The
 * record names both versions, the values that reads show afterwards, and the loser.
 *
 * Each region records the conflicts that it sees, and `replab conflicts` joins these lists. Two versions that never meet on
 * any leader are not recorded.
 */
import { covers, formatDot, sameDot } from '../../causality/version-vector.ts';
import { compareStamps, contextOfChange, isCollectionType, type Change, type KeyVersion } from './change.ts';
import { conflictPolicyOf, type ConflictRules } from './policies.ts';
import { hasVersion, isNewTo, type StoredKey, type KeyAtReplica } from './stored-key.ts';
import { collectionTypes } from './types.ts';
import { collectionsOf, viewKey } from './views.ts';

/** A conflict, as one leader found it. Long values are cut. */
export interface ConflictRecord {
  readonly key: string;
  readonly versions: readonly KeyVersion[];
  /** The values that reads showed afterwards. */
  readonly shown: readonly string[];
  /** The versions whose values reads did not show. */
  readonly losers: readonly string[];
  /** The losers that had the same value as a winner. Absent if there are none, and in records of older releases. */
  readonly equals?: readonly string[];
  /** How the conflict was resolved, as a clause. */
  readonly resolution: string;
  /** Why the handler gave no value. */
  readonly error?: string;
}

/** Each region keeps the records of its newest conflicts. */
export const maxConflictRecords = 1000;
const maxValueChars = 500;

/** Concurrent edits of one type merge without loss, except those of one field in a type such as a map. */
function canConflict(a: KeyVersion, b: KeyVersion): boolean {
  return (
    a.type === undefined ||
    a.type !== b.type ||
    (isCollectionType(a.type) && collectionTypes[a.type].fieldResolution !== undefined && a.field === b.field)
  );
}

/** The versions with which a change conflicts. `before` and `after`: its key without and with the change. */
export function findRivals(before: StoredKey, after: StoredKey, change: Change): readonly KeyVersion[] {
  const { version } = change;
  // Without causal delivery, the change that replaces this version can have arrived first.
  if (before.early?.some(({ context }) => covers(context, version)) === true) return [];

  const context = contextOfChange(change);
  const rivals = before.versions.filter(
    (other) => !covers(context, other) && !sameDot(other, version) && canConflict(other, version),
  );

  // Under `lww-wall`, a write from a slow clock can also lose against a write that it has seen.
  const { winner = version } = after;
  const isOverruled =
    version.type === undefined && ![version, ...rivals].some((other) => sameDot(other, winner));
  return isOverruled ? [...rivals, winner] : rivals;
}

/** The versions that conflict when two leaders merge their whole states. A deletion counts only as a key's `winner`. */
export function findMergeRivals(local: KeyAtReplica, remote: KeyAtReplica): readonly KeyVersion[] {
  const ours = listUnseenBy(remote, local.stored);
  const theirs = listUnseenBy(local, remote.stored);
  return [
    ...ours.filter((version) => clashes(version, theirs)),
    ...theirs.filter((version) => clashes(version, ours)),
  ];
}

function listUnseenBy(replica: KeyAtReplica, stored: StoredKey): readonly KeyVersion[] {
  const { versions, winner } = stored;
  const candidates = winner === undefined || hasVersion(stored, winner) ? versions : [...versions, winner];
  return candidates.filter((version) => isNewTo(replica, version));
}

/** Two deletions do not clash. */
function clashes(version: KeyVersion, rivals: readonly KeyVersion[]): boolean {
  return rivals.some((rival) => canConflict(version, rival) && (version.value ?? rival.value) !== null);
}

export function recordConflict(
  key: string,
  versions: readonly KeyVersion[],
  stored: StoredKey,
  rules: ConflictRules,
): ConflictRecord {
  const { values, sources } = viewKey(stored, rules);
  const { error } = stored.computed ?? {};
  const losers = versions.filter((version) => !hasVersion({ versions: sources }, version));
  const equals = losers.filter(({ type, field, value }) => {
    if (type === undefined) return value === null ? values.length === 0 : values.includes(value);
    return sources.some((source) => source.type === type && source.field === field && source.value === value);
  });
  return {
    key,
    versions: versions.toSorted(compareStamps).map(shortenVersion),
    shown: values.map(shorten),
    losers: losers.map(formatDot),
    ...(equals.length > 0 && { equals: equals.map(formatDot) }),
    resolution: describeResolution(versions, stored, rules),
    ...(error !== undefined && { error }),
  };
}

/** The value of a text version is a binary document, which is of no use to a reader. */
function shortenVersion(version: KeyVersion): KeyVersion {
  return { ...version, value: version.type === 'text' ? '' : version.value && shorten(version.value) };
}

function describeResolution(
  versions: readonly KeyVersion[],
  stored: StoredKey,
  { policy }: ConflictRules,
): string {
  const { summary, showsAll } = conflictPolicyOf(policy);
  const collection = collectionsOf(stored).at(-1);
  const puts = versions.filter(({ type }) => type === undefined);

  if (stored.winner !== undefined && puts.length === versions.length) return summary;
  if (versions.some(({ value }) => value === null)) return 'a write survives a concurrent deletion';
  if (collection !== undefined) {
    const { fieldResolution } = collectionTypes[collection];
    if (fieldResolution !== undefined && versions.every(({ type }) => type === collection))
      return fieldResolution;
    return showsAll
      ? summary
      : `the key is a ${collection}: an edit wins against a put, and against an older edit of another type`;
  }
  if (puts.length < 2) return 'increments add to a concurrent put if its value is an integer';
  return stored.computed?.error === undefined ? summary : 'the handler gave no value, so all values stay';
}

export function shorten(value: string): string {
  return value.length > maxValueChars ? `${value.slice(0, maxValueChars).toWellFormed()}…` : value;
}
