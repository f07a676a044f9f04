import { actorOf, diskOfActor, formatActor, termOfActor, type ActorId } from './actor.ts';
import { formatPosition, type Position } from '../log/position.ts';

/** Identifies a write by its actor and by a number that this actor counts up. It is never used again. */
export interface Dot {
  readonly actor: ActorId;
  readonly counter: number;
}

/** The highest counter of each actor, ascending by actor. It covers a dot if its counter for that actor is not lower. */
export type VersionVector = readonly (readonly [actor: ActorId, counter: number])[];

export function counterIn(clock: VersionVector, actor: ActorId): number {
  for (const entry of clock) if (entry[0] === actor) return entry[1];
  return 0;
}

export function covers(clock: VersionVector, { actor, counter }: Dot): boolean {
  return clock.some((entry) => entry[0] === actor && entry[1] >= counter);
}

export function joinClocks(a: VersionVector, b: VersionVector): VersionVector {
  if (includesClock(a, b)) return a;
  if (includesClock(b, a)) return b;
  const joined: VersionVector[number][] = [];
  let next = 0;
  for (const entry of a) {
    while (next < b.length && b[next]![0] < entry[0]) joined.push(b[next++]!);
    const other = b[next]?.[0] === entry[0] ? b[next++]! : entry;
    joined.push(other[1] > entry[1] ? other : entry);
  }
  return next < b.length ? joined.concat(b.slice(next)) : joined;
}

/** True if `clock` covers everything that `other` covers. */
export function includesClock(clock: VersionVector, other: VersionVector): boolean {
  return other.every((entry) => covers(clock, { actor: entry[0], counter: entry[1] }));
}

export function positionOfDot({ actor, counter }: Dot): Position {
  return { epoch: { number: termOfActor(actor), disk: diskOfActor(actor) }, index: counter };
}

export function dotOfPosition({ epoch, index }: Position): Dot {
  return { actor: actorOf(epoch.disk, epoch.number), counter: index };
}

export function withDot(clock: VersionVector, { actor, counter }: Dot): VersionVector {
  return joinClocks(clock, [[actor, counter]]);
}

/** Covers the dots that both cover. */
export function meetClocks(a: VersionVector, b: VersionVector): VersionVector {
  return a
    .map(([actor, counter]) => [actor, Math.min(counter, counterIn(b, actor))] as const)
    .filter(([, counter]) => counter > 0);
}

/** The number of dots that `other` covers and `clock` does not. */
export function countLacking(clock: VersionVector, other: VersionVector): number {
  return other.reduce((sum, [actor, counter]) => sum + Math.max(0, counter - counterIn(clock, actor)), 0);
}

export function sameDot(a: Dot, b: Dot): boolean {
  return a.actor === b.actor && a.counter === b.counter;
}

/** `n2:7`: a version as screens show it. A context spells its counters in the same way. */
export function labelDot({ actor, counter }: Dot): string {
  return `${formatActor(actor)}:${counter}`;
}

/** `n1:5,n2:7`. */
export function formatCounters(clock: VersionVector): string {
  return clock.map(([actor, counter]) => labelDot({ actor, counter })).join(',');
}

/** `1@n2/7`. */
export function formatDot(dot: Dot): string {
  return formatPosition(positionOfDot(dot));
}
