/**
 * Lets a put or a deletion overwrite a replicated counter. A counter has one running sum for each origin (the leader that
 * increments it), and that sum is never restarted. So a put carries the sums that it has seen, as *resets*, and reads
 * subtract them. If eu's sum is 5, a put writes 10, and eu then adds 2, the sum is 7, and reads show 10 + 7 - 5 = 12.
 */
import type { ActorId } from '../../causality/actor.ts';
import { covers, type Dot, type VersionVector } from '../../causality/version-vector.ts';
import { compareDots } from './change.ts';
import type { StoredKey } from './stored-key.ts';

/** The sum of an origin's increments up to one of its changes (the dot). */
export interface CounterReset extends Dot {
  readonly sum: string;
}

/** The newest reset of each origin; undefined if there is none. */
export function joinResets(
  a: readonly CounterReset[] = [],
  b: readonly CounterReset[] = [],
): readonly CounterReset[] | undefined {
  if (a.length + b.length === 0) return undefined;
  const newest = new Map<ActorId, CounterReset>();
  for (const reset of [...a, ...b].toSorted(compareDots)) newest.set(reset.actor, reset);
  return [...newest.values()];
}

/** The resets for a write that replaces the versions which `context` covers. */
export function listResets(
  { resets, versions }: StoredKey,
  context: VersionVector,
): readonly CounterReset[] | undefined {
  const sums = versions.filter((version) => version.type === 'counter' && covers(context, version));
  return joinResets(
    resets,
    sums.map(({ actor, counter, value }) => ({ actor, counter, sum: value! })),
  );
}

export function findResetSum({ resets }: StoredKey, origin: ActorId): bigint {
  return BigInt(resets?.find(({ actor }) => actor === origin)?.sum ?? 0);
}
