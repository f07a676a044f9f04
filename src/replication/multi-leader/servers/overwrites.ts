/**
 * Decides whether the SQL servers of a *mesh* (servers that all take writes) can have overwritten each other's updates.
 * No engine counts such losses, so replab can only rule them out.
 *
 * Two servers are *level* in a round of probes if each has all writes of the other. A conflict needs a write of each
 * between two such rounds:
 *
 *     level, n1 writes, level, n2 writes, level      n2 had the write of n1, so nothing is lost
 *     level, n1 writes, n2 writes, level             the writes may have been concurrent
 *
 * It also needs a common row. So concurrent writes are harmless as long as both servers report `hasSharedRows: false`.
 */
import { joinWithAnd } from '../../../lib/text.ts';
import { compareNodes, type DiskId, type NodeId } from '../../node-id.ts';
import type { HealthNote, SeenNode } from '../../status/observer.ts';
import type { MeshStatus } from './status.ts';

/** The part of the observer's memory that `Overwrites` keeps. Older releases have saved only `apart`. */
export interface RememberedOverwrites {
  /** The nodes that may have overwritten each other's writes. */
  readonly apart?: readonly NodeId[];
  readonly levelAt?: readonly (readonly [direction: string, lastWrite: number])[];
}

interface AnsweredDisk {
  readonly id: NodeId;
  readonly disk: DiskId;
  readonly status: MeshStatus;
}

export class Overwrites {
  /** For each origin and receiver: the position of the origin's last write when the two were last level. */
  readonly #levelAt: Map<string, number>;
  /** The nodes with which each node may have written concurrently. */
  readonly #concurrent = new Map<NodeId, Set<NodeId>>();
  /** The nodes that are not known to have kept to rows of their own. */
  readonly #sharing = new Set<NodeId>();
  readonly #apart: Set<NodeId>;

  constructor({ apart, levelAt }: RememberedOverwrites = {}) {
    this.#apart = new Set(apart);
    this.#levelAt = new Map(levelAt);
  }

  get isRuledOut(): boolean {
    return this.#apart.size === 0;
  }

  note(nodes: readonly SeenNode<MeshStatus>[]): void {
    const answered: AnsweredDisk[] = [];
    for (const { id, disk, state, replicas } of nodes) {
      const status = replicas?.[0];
      if (status !== undefined) answered.push({ id, disk, status });
      // A crash resets the counters from which `hasSharedRows` comes.
      if (status === undefined ? state === 'killed' : status.hasSharedRows !== false) this.#sharing.add(id);
    }

    for (const [i, a] of answered.entries()) for (const b of answered.slice(i + 1)) this.#notePair(a, b);

    // A server reports a shared row up to a second after the write, so all earlier pairs are checked again.
    for (const id of this.#sharing)
      for (const other of this.#concurrent.get(id) ?? []) this.#apart.add(id).add(other);
  }

  listNotes(): readonly HealthNote[] {
    if (this.isRuledOut) return [];
    const brief = `${joinWithAnd([...this.#apart].toSorted(compareNodes))} may have overwritten each other's writes`;
    const text = `${brief}: they wrote at about the same time, and replab cannot tell which updates this engine has lost`;
    return [{ text, topic: 'writes-at-risk', brief }];
  }

  dump(): RememberedOverwrites {
    return { apart: [...this.#apart], levelAt: [...this.#levelAt] };
  }

  #notePair(a: AnsweredDisk, b: AnsweredDisk): void {
    const directions = [readDirection(a, b), readDirection(b, a)];
    const haveWritten = directions.map(
      ({ name, lastWrite, lastApplied }) => lastWrite > this.#levelAt.getOrInsert(name, lastApplied),
    );
    if (haveWritten.every(Boolean)) {
      this.#concurrent.getOrInsert(a.id, new Set()).add(b.id);
      this.#concurrent.getOrInsert(b.id, new Set()).add(a.id);
    }
    if (directions.every(({ isCaughtUp }) => isCaughtUp))
      for (const { name, lastWrite } of directions) this.#levelAt.set(name, lastWrite);
  }
}

/** The replication from one server to another. Where the log also grows without writes, a write shows when it arrives. */
function readDirection(origin: AnsweredDisk, receiver: AnsweredDisk) {
  const { written } = origin.status;
  const applied = receiver.status.applied[origin.id] ?? 0;
  const arrived = receiver.status.lastWrites?.[origin.id];
  return {
    name: `${origin.disk}>${receiver.disk}`,
    lastWrite: arrived ?? Math.max(written, applied),
    lastApplied: arrived ?? applied,
    isCaughtUp: applied >= written,
  };
}
