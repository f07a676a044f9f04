/**
 * Decides whether the SQL servers of a *mesh* (servers that all take writes) can have overwritten each other's updates.
 * No engine counts such losses, so replab can only rule them out.
 *
 * Two servers are *level* in a round of probes if each has all writes of the other. A conflict needs a write of each
 * between two such rounds:
 *
 *     level, n1 writes, level, n2 writes, level      n2 had the write of n1, so nothing is lost
 *     level, n1 writes, n2 writes, level             the writes may have been concurrent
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

/** The replication from one server to another, in one round. */
interface Direction {
  readonly name: string;
  /** The position of the origin's last write. */
  readonly lastWrite: number;
  readonly hasWritten: boolean;
  readonly isCaughtUp: boolean;
}

export class Overwrites {
  /** For each origin and receiver: the last write of the origin when the two were last level. */
  readonly #levelAt: Map<string, number>;
  readonly #apart: Set<NodeId>;

  constructor({ apart, levelAt }: RememberedOverwrites = {}) {
    this.#apart = new Set(apart);
    this.#levelAt = new Map(levelAt);
  }

  get isRuledOut(): boolean {
    return this.#apart.size === 0;
  }

  note(nodes: readonly SeenNode<MeshStatus>[]): void {
    const answered = nodes.flatMap(({ id, disk, replicas }) =>
      replicas === null ? [] : { id, disk, status: replicas[0]! },
    );
    for (const [i, a] of answered.entries()) for (const b of answered.slice(i + 1)) this.#notePair(a, b);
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
    const directions = [this.#readDirection(a, b), this.#readDirection(b, a)];
    if (directions.every(({ hasWritten }) => hasWritten)) this.#apart.add(a.id).add(b.id);
    if (directions.every(({ isCaughtUp }) => isCaughtUp))
      for (const { name, lastWrite } of directions) this.#levelAt.set(name, lastWrite);
  }

  /** Where the log also grows without writes, a write shows when it arrives. */
  #readDirection(origin: AnsweredDisk, receiver: AnsweredDisk): Direction {
    const { written } = origin.status;
    const applied = receiver.status.applied[origin.id] ?? 0;
    const arrived = receiver.status.lastWrites?.[origin.id];
    const lastWrite = arrived ?? Math.max(written, applied);

    const name = `${origin.disk}>${receiver.disk}`;
    const level = this.#levelAt.get(name) ?? arrived ?? applied;
    this.#levelAt.set(name, level);
    return { name, lastWrite, hasWritten: lastWrite > level, isCaughtUp: applied >= written };
  }
}
