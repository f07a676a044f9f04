/**
 * Version vectors, which say which writes a replica or a client has seen. A write is a *dot*: its writer (the *actor*) and
 * that writer's counter. A vector has the highest counter of each actor, and *covers* all dots up to it.
 *
 * Example: `n1:5,n2:7` covers `n1:3`, and not `n2:8`. Joined with `n1:6,n2:2`, it gives `n1:6,n2:7`.
 */
import { actorOf, diskOfActor, formatActor, termOfActor, type ActorId } from './actor.ts';
import { formatPosition, type Position } from '../log/position.ts';

/** No two writes have the same dot. */
export interface Dot {
  readonly actor: ActorId;
  readonly counter: number;
}

/** Ascending by actor. In each entry, `entry[0]` is the actor and `entry[1]` its counter. */
export type VersionVector = readonly (readonly [actor: ActorId, counter: number])[];

export function counterIn(clock: VersionVector, actor: ActorId): number {
  for (const entry of clock) if (entry[0] === actor) return entry[1];
  return 0;
}

export function covers(clock: VersionVector, { actor, counter }: Dot): boolean {
  return clock.some((entry) => entry[0] === actor && entry[1] >= counter);
}

/** Covers the dots that either covers. If one of the two does so already, it is returned itself. */
export function joinClocks(a: VersionVector, b: VersionVector): VersionVector {
  if (includesClock(a, b)) return a;
  if (includesClock(b, a)) return b;

  // Merge the two sorted lists. If both have an actor, the higher counter wins.
  const joined: VersionVector[number][] = [];
  let next = 0;
  for (const entry of a) {
    const actor = entry[0];
    while (next < b.length && b[next]![0] < actor) joined.push(b[next++]!);
    const entryOfB = b[next]?.[0] === actor ? b[next++]! : entry;
    joined.push(entryOfB[1] > entry[1] ? entryOfB : entry);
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
