import type { ActorId } from '../../causality/actor.ts';
import { covers, type Dot, type VersionVector } from '../../causality/version-vector.ts';
import { compareDots } from './change.ts';
import type { StoredKey } from './stored-key.ts';

/**
 * M7: the sum of an origin's increments up to a dot, which a put or a deletion has replaced. The next sum of that origin
 * includes them again, so reads subtract this one.
 */
export interface CounterReset extends Dot {
  readonly sum: string;
}

/** The newest reset of each origin; undefined if there is none. */
export function joinResets(
  a: readonly CounterReset[] = [],
  b: readonly CounterReset[] = [],
): readonly CounterReset[] | undefined {
  if (a.length + b.length === 0) return undefined;
  return [...new Map([...a, ...b].toSorted(compareDots).map((one) => [one.actor, one])).values()];
}

/** The resets for a write that replaces the versions which `context` covers. */
export function listResets(
  { resets, versions }: StoredKey,
  context: VersionVector,
): readonly CounterReset[] | undefined {
  const sums = versions.filter((one) => one.type === 'counter' && covers(context, one));
  return joinResets(
    resets,
    sums.map(({ actor, counter, value }) => ({ actor, counter, sum: value! })),
  );
}

export function findResetSum({ resets }: StoredKey, origin: ActorId): bigint {
  return BigInt(resets?.find(({ actor }) => actor === origin)?.sum ?? 0);
}
