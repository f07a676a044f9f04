import {
  covers,
  includesClock,
  joinClocks,
  sameDot,
  type Dot,
  type VersionVector,
} from '../../causality/version-vector.ts';
import { compareStamps, contextOfChange, type Change, type KeyPart, type KeyVersion } from './change.ts';
import { pickWinner, rowOfPolicy, type ConflictRules } from './policies.ts';
import { joinResets, type CounterReset } from './resets.ts';
import type { HandlerAnswer } from './tools.ts';

/** A key at one replica. A deletion leaves no version, because `have` says that the deleted ones were seen (M12). */
export interface StoredKey {
  /** The versions that no applied change has replaced, in the order of their stamps. */
  readonly versions: readonly KeyVersion[];
  /** Only under `lww-wall` and `eager`, whose winner cannot be computed from the versions. It may be a deletion. */
  readonly winner?: KeyVersion | undefined;
  /** Only for keys that were counters. */
  readonly resets?: readonly CounterReset[] | undefined;
  /** Only without causal delivery: changes that came before versions which they replace. */
  readonly early?: readonly EarlyChange[] | undefined;
  /** The answer of the handler, or a text. It is stored, so that a read runs neither the handler nor Yjs. */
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

function replaces(part: KeyPart, context: VersionVector, version: KeyVersion): boolean {
  // Within a type, a write replaces only its own field. Writes other than increments also replace all other types, or
  // these would show again when a collection is empty.
  const isMeant = part.type === version.type ? part.field === version.field : part.type !== 'counter';
  return isMeant && covers(context, version);
}

function wasReplaced({ early = [] }: StoredKey, version: KeyVersion): boolean {
  return early.some((one) => replaces(one, one.context, version));
}

/** Covers all versions that the replica has, or knows to be replaced. */
export function contextOfKey({ stored, have }: KeyAtReplica): VersionVector {
  return (stored.early ?? []).reduce((all, { context }) => joinClocks(all, context), have);
}

/** M5: the key after a change. `have` includes the change. */
export function applyToKey({ stored, have }: KeyAtReplica, change: Change, rules: ConflictRules): StoredKey {
  const { version } = change;
  const context = contextOfChange(change);
  const kept = stored.versions.filter((one) => !replaces(version, context, one) && !sameDot(one, version));
  const isLive = version.value !== null && !wasReplaced(stored, version);
  const versions = isLive ? [...kept, version] : kept;
  return {
    versions: versions.length > 1 ? versions.toSorted(compareStamps) : versions,
    winner: findNextWinner(stored, change, rules),
    resets: joinResets(stored.resets, change.resets),
    early: findNextEarly(stored, change, have),
  };
}

function findNextEarly({ early }: StoredKey, change: Change, have: VersionVector): StoredKey['early'] {
  const context = contextOfChange(change);
  if (early === undefined && includesClock(have, context)) return undefined;
  const { type, field } = change.version;
  const part = type === undefined ? {} : { type, field: field! };
  return keepEarly([...(early ?? []), { ...part, context }], have);
}

function findNextWinner({ winner }: StoredKey, change: Change, rules: ConflictRules): KeyVersion | undefined {
  const { ignoresCauses = false } = rowOfPolicy(rules.policy);
  if (change.version.type === 'counter' || (!rules.isEager && !ignoresCauses)) return winner;
  // For the plain value, an edit is a deletion.
  const version = change.version.type === undefined ? change.version : { ...change.version, value: null };
  if (winner === undefined || (!ignoresCauses && covers(contextOfChange(change), winner))) return version;
  return pickWinner([winner, version], rules);
}

/** One item for each part, and only while versions that it replaces can still arrive. */
export function keepEarly(
  early: readonly EarlyChange[],
  have: VersionVector,
): readonly EarlyChange[] | undefined {
  const needed = early.filter(({ context }) => !includesClock(have, context));
  if (needed.length === 0) return undefined;
  return Array.from(Map.groupBy(needed, ({ type, field }) => `${type} ${field}`).values(), (same) => ({
    ...same[0]!,
    context: same.map(({ context }) => context).reduce(joinClocks),
  }));
}

/** M12: a version stays if both replicas have it, or if the replica without it has not seen it yet. */
export function mergeKeys(own: KeyAtReplica, other: KeyAtReplica, rules: ConflictRules): StoredKey {
  const winners = [own.stored.winner, other.stored.winner].filter((one) => one !== undefined);
  return {
    versions: [
      ...own.stored.versions.filter((one) => hasVersion(other.stored, one) || isNewTo(other, one)),
      ...other.stored.versions.filter((one) => isNewTo(own, one)),
    ].toSorted(compareStamps),
    winner: winners.length === 0 ? undefined : pickWinner(winners, rules),
    resets: joinResets(own.stored.resets, other.stored.resets),
    early: keepEarly(
      [...(own.stored.early ?? []), ...(other.stored.early ?? [])],
      joinClocks(own.have, other.have),
    ),
  };
}

export function hasVersion({ versions }: StoredKey, version: Dot): boolean {
  return versions.some((one) => sameDot(one, version));
}

export function isNewTo({ stored, have }: KeyAtReplica, version: KeyVersion): boolean {
  return !covers(have, version) && !wasReplaced(stored, version) && !hasVersion(stored, version);
}

/**
 * Equal on all replicas that have applied the same changes. Empty if the key does not exist. `row`: the key as JSON, if
 * it is at hand. Most rows have nothing but versions, so their text need not be made again.
 */
export function serializeVersions(stored: StoredKey, row: string | null = null): string {
  const { versions, winner, resets, early, computed } = stored;
  if (versions.length === 0 && (winner ?? resets) === undefined) return '';
  // This must name every other field of `StoredKey`, or that field would become a part of the digest.
  return row !== null && (winner ?? resets ?? early ?? computed) === undefined
    ? `[${row.slice('{"versions":'.length, -1)},null,null]`
    : JSON.stringify([versions, winner, resets]);
}
