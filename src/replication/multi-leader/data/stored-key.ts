/**
 * What a change, or a merge with another replica, does to one key. A key keeps all its concurrent versions, and a change
 * replaces those that its *context* (a version vector of what its writer had seen) covers:
 *
 *     versions before    change                        versions after
 *     Oslo               Lima, has not seen Oslo       Oslo, Lima
 *     Oslo, Lima         deletion, has seen both       none
 *
 * A deletion needs no tombstone. The replica's `have`, the version vector of all changes that it has applied, still covers
 * the deleted versions, which shows that they were replaced.
 */
import {
  covers,
  includesClock,
  joinClocks,
  sameDot,
  type Dot,
  type VersionVector,
} from '../../causality/version-vector.ts';
import { compareStamps, contextOfChange, type Change, type KeyPart, type KeyVersion } from './change.ts';
import { pickWinner, conflictPolicyOf, type ConflictRules } from './policies.ts';
import { joinResets, type CounterReset } from './resets.ts';
import type { HandlerAnswer } from './tools.ts';

export interface StoredKey {
  /** The versions that no applied change has replaced, in the order of their stamps. */
  readonly versions: readonly KeyVersion[];
  /** The winning write, perhaps a deletion. Only under `lww-wall` and `eager`, where `versions` cannot yield it. */
  readonly winner?: KeyVersion | undefined;
  /** Only for keys that were counters. */
  readonly resets?: readonly CounterReset[] | undefined;
  /** Only without causal delivery: the changes that arrived before versions which they replace. */
  readonly early?: readonly EarlyChange[] | undefined;
  /** The result of the conflict handler, or a text. It is stored so that reads run neither the handler nor Yjs. */
  readonly computed?: HandlerAnswer | undefined;
}

interface EarlyChange extends KeyPart {
  readonly context: VersionVector;
}

/** A key, with all changes that its replica has applied. */
export interface KeyAtReplica {
  readonly stored: StoredKey;
  readonly have: VersionVector;
}

export function parseStoredKey(text: string | null): StoredKey {
  return text === null ? { versions: [] } : (JSON.parse(text) as StoredKey);
}

/** Whether a write of `part` with this context replaces a version. */
function replaces(part: KeyPart, context: VersionVector, version: KeyVersion): boolean {
  // Among the versions of its own type, a write replaces only those of its field. Unless it is an increment, it also
  // replaces the versions of all other types, which would otherwise show again once a collection is empty.
  const isSamePart = part.type === version.type ? part.field === version.field : part.type !== 'counter';
  return isSamePart && covers(context, version);
}

/** Whether a change that replaces the version has arrived before it. */
function wasReplaced({ early = [] }: StoredKey, version: KeyVersion): boolean {
  return early.some((change) => replaces(change, change.context, version));
}

/** Covers all versions that the replica has, or knows to be replaced. */
export function contextOfKey({ stored, have }: KeyAtReplica): VersionVector {
  return (stored.early ?? []).reduce((all, { context }) => joinClocks(all, context), have);
}

/** The key after a change. `have` includes the change. */
export function applyToKey({ stored, have }: KeyAtReplica, change: Change, rules: ConflictRules): StoredKey {
  const { version } = change;
  const context = contextOfChange(change);
  const remaining = stored.versions.filter(
    (old) => !replaces(version, context, old) && !sameDot(old, version),
  );
  const isLive = version.value !== null && !wasReplaced(stored, version);
  const versions = isLive ? [...remaining, version] : remaining;
  return {
    versions: versions.length > 1 ? versions.toSorted(compareStamps) : versions,
    winner: findNextWinner(stored, change, rules),
    resets: joinResets(stored.resets, change.resets),
    early: findNextEarly(stored, change, have),
  };
}

/** A change is early if its context covers versions that this replica has yet to get. */
function findNextEarly({ early }: StoredKey, change: Change, have: VersionVector): StoredKey['early'] {
  const context = contextOfChange(change);
  if (early === undefined && includesClock(have, context)) return undefined;
  const { type, field } = change.version;
  const part = type === undefined ? {} : { type, field: field! };
  return keepEarly([...(early ?? []), { ...part, context }], have);
}

/** The key's stored `winner` after a change. */
function findNextWinner({ winner }: StoredKey, change: Change, rules: ConflictRules): KeyVersion | undefined {
  const { ignoresCauses = false } = conflictPolicyOf(rules.policy);
  if (change.version.type === 'counter' || (!rules.isEager && !ignoresCauses)) return winner;

  // For the key's plain value, an edit of a collection counts as a deletion.
  const version = change.version.type === undefined ? change.version : { ...change.version, value: null };
  if (winner === undefined || (!ignoresCauses && covers(contextOfChange(change), winner))) return version;
  return pickWinner([winner, version], rules);
}

/** The early changes that still wait for versions, joined into one for each part of the key. */
export function keepEarly(
  early: readonly EarlyChange[],
  have: VersionVector,
): readonly EarlyChange[] | undefined {
  const needed = early.filter(({ context }) => !includesClock(have, context));
  if (needed.length === 0) return undefined;
  const byPart = Map.groupBy(needed, ({ type, field }) => `${type} ${field}`);
  return Array.from(byPart.values(), (same) => ({
    ...same[0]!,
    context: same.map(({ context }) => context).reduce(joinClocks),
  }));
}

/** Merges the copies of two replicas. A version stays if both have it, or if the replica without it has not seen it yet. */
export function mergeKeys(local: KeyAtReplica, other: KeyAtReplica, rules: ConflictRules): StoredKey {
  const winners = [local.stored.winner, other.stored.winner].filter((winner) => winner !== undefined);
  return {
    versions: [
      ...local.stored.versions.filter(
        (version) => hasVersion(other.stored, version) || isNewTo(other, version),
      ),
      ...other.stored.versions.filter((version) => isNewTo(local, version)),
    ].toSorted(compareStamps),
    winner: winners.length === 0 ? undefined : pickWinner(winners, rules),
    resets: joinResets(local.stored.resets, other.stored.resets),
    early: keepEarly(
      [...(local.stored.early ?? []), ...(other.stored.early ?? [])],
      joinClocks(local.have, other.have),
    ),
  };
}

export function hasVersion({ versions }: StoredKey, version: Dot): boolean {
  return versions.some((other) => sameDot(other, version));
}

export function isNewTo({ stored, have }: KeyAtReplica, version: KeyVersion): boolean {
  return !covers(have, version) && !wasReplaced(stored, version) && !hasVersion(stored, version);
}

/**
 * The text that goes into the digest. It is equal on all replicas that have applied the same changes, and empty if the key
 * does not exist. `row` is the key as JSON, if the caller has it.
 */
export function serializeVersions(stored: StoredKey, row: string | null = null): string {
  const { versions, winner, resets, early, computed } = stored;
  if (versions.length === 0 && (winner ?? resets) === undefined) return '';

  // This must name every other field of `StoredKey`, or that field would become a part of the digest.
  const hasOnlyVersions = (winner ?? resets ?? early ?? computed) === undefined;
  // The fast path cuts the versions out of the row: `{"versions":[…]}` becomes `[[…],null,null]`.
  if (row !== null && hasOnlyVersions) return `[${row.slice('{"versions":'.length, -1)},null,null]`;
  return JSON.stringify([versions, winner, resets]);
}
