/**
 * A *promise* is a claim that a cluster's settings guarantee to a load, a run of many clients. A single leader that
 * serves all reads promises `linearizable`. With reads at followers it does not, so a violation is `allowed`, and fails
 * no check.
 */
import type { Happening, ClusterSetup } from '../../history/setup.ts';
import type { ClaimName } from '../checkers.ts';

/**
 * Whether a load was promised a claim. `allowed`: it was not, so a violation breaks no promise. `unknown`: it was,
 * unless something happened that is not recorded. `why`: a clause without a full stop.
 */
export interface Promised {
  readonly state: 'promised' | 'allowed' | 'unknown';
  readonly why: string;
  /** The promise is only about the final state. Earlier reads may show an older state. */
  readonly inTheEnd?: true;
}

/** The promises that a replication mode makes to the clients of a load. */
export interface ModePromises {
  /** Claims that hold whatever happens to the cluster. */
  readonly permanent: readonly ClaimName[];
  /** True for events that can end a promise. No others need to be recorded. */
  isEnding(event: HappenedEvent): boolean;
  of(load: RecordedLoad): (claim: ClaimName) => Promised;
}

export type HappenedEvent = Pick<Happening, 'name' | 'fields'>;

/** The facts about a load that promises depend on. */
export interface RecordedLoad {
  readonly setup: ClusterSetup;
  readonly nodes: readonly string[];
  /** The type of its keys. */
  readonly model: string | undefined;
  readonly happened: readonly Happening[];
  /** True if one node served all operations of each session. */
  readonly sessionsStayed: boolean;
}

export const promised = (why: string): Promised => ({ state: 'promised', why });
export const allowed = (why: string): Promised => ({ state: 'allowed', why });

/** The first reason that applies and is not null: `findReason([false, 'a'], [true, null], [true, 'b'])` gives 'b'. */
export function findReason(
  ...reasons: readonly (readonly [applies: boolean, why: string | null])[]
): string | null {
  return reasons.find(([applies, why]) => applies && why !== null)?.[1] ?? null;
}
