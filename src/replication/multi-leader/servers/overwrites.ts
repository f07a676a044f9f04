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

/** How far a server's writes had come: `lastWrite` is a position, and `sent` is from `MeshStatus.sentTransactions`. */
interface Progress {
  readonly lastWrite: number;
  readonly sent: number;
}

/** The part of the observer's memory that `Overwrites` keeps. Older releases have saved only `apart`. */
export interface RememberedOverwrites {
  /** The nodes that may have overwritten each other's writes. */
  readonly apart?: readonly NodeId[];
  readonly levelAt?: readonly (readonly [direction: string, progress: Progress])[];
}

interface AnsweredDisk {
  readonly id: NodeId;
  readonly disk: DiskId;
  readonly status: MeshStatus;
}

/** The replication from one server to another, in one round. */
interface Direction {
  readonly name: string;
  readonly progress: Progress;
  readonly hasWritten: boolean;
  /** Also true after a transaction that may have had no effect at the receiver, such as an update of a missing row. */
  readonly mayHaveWritten: boolean;
  readonly isCaughtUp: boolean;
}

export class Overwrites {
  /** For each origin and receiver: the progress of the origin when the two were last level. */
  readonly #levelAt: Map<string, Progress>;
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
    // An update loses without effect only if a write of the other server has removed its row.
    const isConcurrent =
      directions.some(({ hasWritten }) => hasWritten) &&
      directions.every(({ mayHaveWritten }) => mayHaveWritten);
    if (isConcurrent) this.#apart.add(a.id).add(b.id);
    if (directions.every(({ isCaughtUp }) => isCaughtUp))
      for (const { name, progress } of directions) this.#levelAt.set(name, progress);
  }

  /** Where the log also grows without writes, a write shows when it arrives. */
  #readDirection(origin: AnsweredDisk, receiver: AnsweredDisk): Direction {
    const { written, sentTransactions } = origin.status;
    const applied = receiver.status.applied[origin.id] ?? 0;
    const arrived = receiver.status.lastWrites?.[origin.id];
    const progress = {
      lastWrite: arrived ?? Math.max(written, applied),
      sent: sentTransactions?.[receiver.id] ?? 0,
    };

    const name = `${origin.disk}>${receiver.disk}`;
    const level = this.#levelAt.get(name) ?? { ...progress, lastWrite: arrived ?? applied };
    this.#levelAt.set(name, level);
    const hasWritten = progress.lastWrite > level.lastWrite;
    const mayHaveWritten = hasWritten || progress.sent > level.sent;
    return { name, progress, hasWritten, mayHaveWritten, isCaughtUp: applied >= written };
  }
}
