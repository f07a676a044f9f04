/**
 * An *actor* is the writer that one counter of a version vector belongs to. It is a node's disk together with a *term*.
 *
 * The counter `n1:7` covers the writes 1 to 7 of n1. That is right only if n1 still knew its first six when it made the
 * seventh. So a disk that has dropped some of its own writes begins a new term, and counts from 1 again, as the actor `1@n1`.
 */
import { diskName, parseDisk, nodeOfDisk, type DiskId, type NodeId } from '../node-id.ts';

/** The term and the disk, packed into one number. */
export type ActorId = number;

const disksPerTerm = 2 ** 30;

/** In term 0, the actor has the number of its disk. */
export function actorOf(disk: DiskId, term: number): ActorId {
  return term * disksPerTerm + disk;
}

export function diskOfActor(actor: ActorId): DiskId {
  return actor % disksPerTerm;
}

export function termOfActor(actor: ActorId): number {
  return Math.floor(actor / disksPerTerm);
}

/** `n2` in term 0, and `3@n2` in term 3. */
export function formatActor(actor: ActorId): string {
  const term = termOfActor(actor);
  return `${term === 0 ? '' : `${term}@`}${diskName(diskOfActor(actor))}`;
}

/** Null if `text` names no actor. */
export function parseActor(text: string): ActorId | null {
  const [, term = '0', name = ''] = /^(?:([1-9]\d{0,5})@)?(.+)$/.exec(text) ?? [];
  const disk = parseDisk(name);
  return disk === null ? null : actorOf(disk, Number(term));
}

export function nodeOfActor(actor: ActorId): NodeId {
  return nodeOfDisk(diskOfActor(actor));
}
