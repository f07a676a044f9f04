import { covers, formatDot, sameDot } from '../../causality/version-vector.ts';
import { compareStamps, contextOfChange, isCollectionType, type Change, type KeyVersion } from './change.ts';
import { rowOfPolicy, type ConflictRules } from './policies.ts';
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
export const keptConflicts = 1000;
const keptChars = 500;

/** Concurrent edits of one type merge without loss, unless the row of the type says otherwise. */
function canConflict(a: KeyVersion, b: KeyVersion): boolean {
  return (
    a.type === undefined ||
    a.type !== b.type ||
    (isCollectionType(a.type) && collectionTypes[a.type].fieldResolution !== undefined && a.field === b.field)
  );
}

/** M5: the versions with which a change conflicts. `before` and `after`: its key without and with the change. */
export function findRivals(before: StoredKey, after: StoredKey, change: Change): readonly KeyVersion[] {
  const { version } = change;
  if (before.early?.some(({ context }) => covers(context, version)) === true) return [];
  const context = contextOfChange(change);
  const rivals = before.versions.filter(
    (one) => !covers(context, one) && !sameDot(one, version) && canConflict(one, version),
  );
  // By the wall clock, a write can also lose against one that it has seen.
  const { winner = version } = after;
  const isOverruled = version.type === undefined && ![version, ...rivals].some((one) => sameDot(one, winner));
  return isOverruled ? [...rivals, winner] : rivals;
}

/** M12: the versions that conflict when two states are merged. A deletion takes part only if it is a stored winner. */
export function findMergeRivals(own: KeyAtReplica, other: KeyAtReplica): readonly KeyVersion[] {
  const listNew = ({ stored }: KeyAtReplica, to: KeyAtReplica): readonly KeyVersion[] => {
    const { versions, winner } = stored;
    return (winner === undefined || hasVersion(stored, winner) ? versions : [...versions, winner]).filter(
      (one) => isNewTo(to, one),
    );
  };
  const [ours, theirs] = [listNew(own, other), listNew(other, own)];
  const clashes = (one: KeyVersion, rivals: readonly KeyVersion[]): boolean =>
    rivals.some((rival) => canConflict(one, rival) && (one.value ?? rival.value) !== null);
  return [...ours.filter((one) => clashes(one, theirs)), ...theirs.filter((one) => clashes(one, ours))];
}

export function recordConflict(
  key: string,
  versions: readonly KeyVersion[],
  stored: StoredKey,
  rules: ConflictRules,
): ConflictRecord {
  const { values, sources } = viewKey(stored, rules);
  const { error } = stored.computed ?? {};
  const losers = versions.filter((one) => !hasVersion({ versions: sources }, one));
  const equals = losers.filter(({ type, field, value }) => {
    if (type === undefined) return value === null ? values.length === 0 : values.includes(value);
    return sources.some((one) => one.type === type && one.field === field && one.value === value);
  });
  return {
    key,
    versions: versions
      .toSorted(compareStamps)
      .map((one) => ({ ...one, value: one.type === 'text' ? '' : one.value && shorten(one.value) })),
    shown: values.map(shorten),
    losers: losers.map(formatDot),
    ...(equals.length > 0 && { equals: equals.map(formatDot) }),
    resolution: describeResolution(versions, stored, rules),
    ...(error !== undefined && { error }),
  };
}

function describeResolution(
  versions: readonly KeyVersion[],
  stored: StoredKey,
  { policy }: ConflictRules,
): string {
  const { summary, showsAll } = rowOfPolicy(policy);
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
  return value.length > keptChars ? `${value.slice(0, keptChars).toWellFormed()}…` : value;
}
