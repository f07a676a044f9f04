import { diskName, parseDisk, nodeOfDisk, type DiskId, type NodeId } from '../node-id.ts';

/**
 * The maker of versions: a disk and a term. The clock entry `n1:7` covers all earlier writes of n1, so n1 must know these
 * when it makes the seventh. A disk that gives up data therefore begins a new term.
 */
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
