import { addInt64 } from '../../../lib/int64.ts';
import { covers, formatDot, sameDot } from '../../version-vector.ts';
import { compareStamps, contextOfChange, type Change, type KeyVersion } from './change.ts';
import { pickWinner, rowOfPolicy, type ConflictRules } from './policies.ts';
import type { StoredKey } from './stored-key.ts';
import { showKey, typeOfKey, versionsOfType } from './views.ts';

/** A conflict, as one leader found it. Long values are cut. */
export interface ConflictRecord {
  readonly key: string;
  readonly versions: readonly KeyVersion[];
  /** The values that reads showed afterwards. */
  readonly shown: readonly string[];
  /** The versions whose values reads did not show. */
  readonly losers: readonly string[];
  /** How the conflict was resolved, as a clause. */
  readonly resolution: string;
  /** Why the handler gave no value. */
  readonly error?: string;
}

/** Each region keeps the records of its newest conflicts. */
export const keptConflicts = 1000;
const keptChars = 500;

/** Concurrent edits of one type merge without loss, except two values for the same field of a map. */
export function canConflict(a: KeyVersion, b: KeyVersion): boolean {
  return a.type === undefined || a.type !== b.type || (a.type === 'map' && a.field === b.field);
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

export function recordConflict(
  key: string,
  versions: readonly KeyVersion[],
  stored: StoredKey,
  rules: ConflictRules,
): ConflictRecord {
  const { error } = stored.computed ?? {};
  return {
    key,
    versions: versions
      .toSorted(compareStamps)
      .map((one) => ({ ...one, value: one.type === 'text' ? '' : one.value && shorten(one.value) })),
    shown: showKey(stored, rules).map(shorten),
    losers: versions.filter((one) => !isShown(one, stored, rules)).map(formatDot),
    resolution: describeResolution(versions, stored, rules),
    ...(error !== undefined && { error }),
  };
}

function isShown(version: KeyVersion, stored: StoredKey, rules: ConflictRules): boolean {
  const type = typeOfKey(stored);
  if (type === null && rowOfPolicy(rules.policy).order !== undefined)
    return sameDot(version, stored.winner ?? pickWinner(stored.versions, rules));
  const own = versionsOfType(stored, type);
  if (type === 'map') return own.findLast(({ field }) => field === version.field) === version;
  return (
    own.includes(version) ||
    (type === 'counter' && version.type === undefined && addInt64(version.value ?? '', '0').ok)
  );
}

function describeResolution(
  versions: readonly KeyVersion[],
  stored: StoredKey,
  { policy }: ConflictRules,
): string {
  const type = typeOfKey(stored);
  if (versions.some(({ value }) => value === null) && (type !== null || stored.winner === undefined))
    return 'a write survives a concurrent deletion';
  if (versions.every((one) => one.type === 'map')) return 'the last write of the field wins';
  if (type !== null) return `the key is a ${type}, because the newest edit decides the type`;
  return stored.computed?.error === undefined
    ? rowOfPolicy(policy).summary
    : 'the handler gave no value, so all values stay';
}

function shorten(value: string): string {
  return value.length > keptChars ? `${value.slice(0, keptChars).toWellFormed()}…` : value;
}
