/**
 * A *change* is one write in the form in which leaders send it to each other. Its *origin* is the leader that made it, for
 * the length of one epoch. Each origin counts its changes without gaps, so origin and counter (the *dot*) identify a change,
 * and a version vector, named `have`, describes all changes that a replica has applied.
 *
 * If n1 writes after it has applied three changes of n2, the *causes* of its change include {n2: 3}. With causal delivery, a
 * third leader applies that change only once it has those three.
 */
import type { ActorId } from '../../causality/actor.ts';
import type { editVerbs, ValueEdit } from '../../requests/edit.ts';
import type { Entry, EntryBody, RowChange } from '../../log/entry.ts';
import { counterIn, includesClock, type Dot, type VersionVector } from '../../causality/version-vector.ts';
import type { CounterReset } from './resets.ts';

export type CollectionType = (typeof editVerbs)[ValueEdit['verb']]['type'];

export type ValueType = 'counter' | CollectionType;

export function isCollectionType(type: ValueType | undefined): type is CollectionType {
  return type !== undefined && type !== 'counter';
}

/** The part of a key that a write replaces. Without a type, it is the whole key. */
export interface KeyPart {
  readonly type?: ValueType;
  /** An element of a set, a field of a map, or the actor whose additions to a counter these are. */
  readonly field?: string;
}

/** The result of one write, which stays in its key until another write replaces it. Its `actor` is its origin. */
export interface KeyVersion extends Dot, KeyPart {
  /** Null: the write is a deletion. */
  readonly value: string | null;
  /** The hybrid logical clock of the origin, in microseconds. */
  readonly stamp: number;
  /** The wall clock of the origin, in ms. */
  readonly wall: number;
  /** The session that wrote, if it has a name. */
  readonly client?: string;
}

export interface Change {
  readonly key: string;
  readonly version: KeyVersion;
  /** All changes that the origin had applied before. */
  readonly causes: VersionVector;
  /** Covers the versions that the writer had seen, and that the change replaces. It is left out if it equals the causes. */
  readonly context?: VersionVector;
  readonly resets?: readonly CounterReset[];
  /** The leaders that have applied the change on its way, beginning with its origin. `Ledger.apply` adds each one. */
  readonly path: readonly ActorId[];
}

export function contextOfChange({ context, causes }: Change): VersionVector {
  return context ?? causes;
}

/** The changes in a log entry, in the order in which they were applied. Other entries, such as that of a merge, have none. */
export function changesIn({ body }: Entry): readonly Change[] {
  if (body.kind !== 'rows') return [];
  return (body.source === undefined ? (body.sources ?? []) : [body.source]) as readonly Change[];
}

/**
 * The body of a log entry: the changed rows, and the changes that caused them. Stored logs have a single change in `source`,
 * and several in `sources`.
 */
export function bodyWithChanges(rows: readonly RowChange[], sources: readonly Change[]): EntryBody {
  if (sources.length > 1) return { kind: 'rows', changes: rows, sources };
  return { kind: 'rows', changes: rows, ...(sources.length === 1 && { source: sources[0] }) };
}

/** The approximate size of a change as JSON. */
export function changeBytes({ key, version, causes }: Change): number {
  return key.length + (version.value?.length ?? 0) + (version.field?.length ?? 0) + 20 * causes.length + 150;
}

/** Whether a replica that has applied `have` may apply the change next. */
export function isDeliverable({ version, causes }: Change, have: VersionVector, isCausal: boolean): boolean {
  const isNextOfOrigin = version.counter === counterIn(have, version.actor) + 1;
  return isNextOfOrigin && (!isCausal || includesClock(have, causes));
}

/** Each comparison of versions ends with this one, because all replicas must decide a tie alike. */
export function compareDots(a: Dot, b: Dot): number {
  return a.actor - b.actor || a.counter - b.counter;
}

export function compareStamps(a: KeyVersion, b: KeyVersion): number {
  return a.stamp - b.stamp || compareDots(a, b);
}
