/**
 * Sends a new version of a key to all replicas of that key, and replies to the client when a write quorum has it on
 * disk. With the replicas n1, n2, n3 and w = 2, n1 stores the write, sends `store` to n2 and n3, and replies `ok` at
 * the first `stored`. After `write-timeout` without a quorum, the outcome is unknown, and nothing is rolled back.
 *
 * In a sloppy quorum, a fallback node keeps the write as a hint for a replica that is suspected to be down, and counts in
 * that replica's place.
 */
import type { NodeId } from '../node-id.ts';
import { formatPosition } from '../log/position.ts';
import type { Outcome } from '../requests/request.ts';
import { isMet } from '../requests/levels.ts';
import type { MessageOf, OperationId } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import type { KeyVersions } from './siblings.ts';
import { FallbackNodes } from './fallback-nodes.ts';
import { placeTask, type Task } from './task.ts';
import { Waiting } from './waiting.ts';

/** A write that has its version, and has yet to reach the replicas of its key. */
export interface MadeWrite {
  readonly task: Task;
  /** The key after the write. */
  readonly written: KeyVersions;
  /** The fields of the reply that do not depend on who confirms the write. */
  readonly answer: Required<Pick<Extract<Outcome, { type: 'ok' }>, 'at' | 'result' | 'context'>>;
}

interface Write extends MadeWrite {
  readonly id: OperationId;
  readonly untilMs: number;
  /** The replicas that have the write on their disks. */
  readonly holders: Set<NodeId>;
  readonly fallbacks: FallbackNodes;
  /** A sloppy write goes on after the reply to its client, until each replica has the write or a hint. */
  hasReplied: boolean;
}

export class WriteCopies {
  readonly #parts: LeaderlessParts;
  readonly #waiting: Waiting<Write>;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
    this.#waiting = new Waiting(parts.core);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** `holders`: the replicas that have the write already. */
  begin({ task, written, answer }: MadeWrite, holders: readonly NodeId[] = []): void {
    const { id } = this.#parts.core.newOperation();
    const fallbacks = new FallbackNodes(this.#parts, task);
    const write = {
      task,
      written,
      answer,
      id,
      untilMs: task.untilMs,
      holders: new Set(holders),
      fallbacks,
      hasReplied: false,
    };
    this.#waiting.add(id, write);
    this.#send(write);
  }

  onStored(from: NodeId, { id }: MessageOf<'stored'>): void {
    const write = this.#waiting.get(id);
    if (write === undefined) return;
    if (write.fallbacks.has(from)) write.fallbacks.noteResponse(from);
    else write.holders.add(from);
    this.#advance(write);
  }

  /** Sends messages again that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const write of this.#waiting.takeSilent()) {
      if (write.hasReplied) this.#end(write);
      else this.#send(write);
    }
  }

  onDeadline(): void {
    const { core } = this.#parts;
    for (const write of this.#waiting.takeDue()) {
      this.#end(write);
      if (write.hasReplied) continue;
      // The reply still shows the siblings, and names the replicas that are known to have the write.
      const { type: _, ...known } = describeWrite(write);
      core.answer(write.task.asker, { type: 'unknown', code: 'not-replicated', ...known });
      core.trace('write-unknown', {
        at: formatPosition(known.at),
        code: 'not-replicated',
        copies: known.copies,
      });
    }
  }

  /**
   * The nodes of the cluster have changed. An open write begins again, because the replicas that have confirmed it may soon
   * drop their data.
   */
  onLayout(): void {
    for (const write of this.#waiting.all()) {
      this.#waiting.delete(write.id);
      if (write.hasReplied) this.#end(write);
      else this.begin({ ...write, task: placeTask(this.#parts.core, write.task) });
    }
  }

  /** Sends the write to each node that has yet to confirm it. If that is this node, it stores the write directly. */
  #send(write: Write): void {
    const { core, keys, hints, detector } = this.#parts;
    const { id, task, written: versions, holders, fallbacks } = write;
    const { key } = task;
    for (const node of task.replicas) {
      if (holders.has(node) || (task.isSloppy && detector.isSuspected(node))) continue;
      if (node !== core.self)
        core.send(node, { class: 'store', id, for: detector.incarnationOf(node), key, versions });
      else if (keys.join(key, versions) !== 'refused') holders.add(node);
    }

    fallbacks.choose((replica) => holders.has(replica));
    // `home` is the suspected replica that `node` replaces.
    for (const { node, home } of fallbacks.awaited) {
      if (node !== core.self)
        core.send(node, { class: 'hint', id, for: detector.incarnationOf(node), home, key, versions });
      else if (hints.add(home, key, versions)) fallbacks.noteResponse(node);
    }
    this.#advance(write);
  }

  /** Replies to the client once a quorum has the write, and ends the write once nothing is left to wait for. */
  #advance(write: Write): void {
    const { core, detector } = this.#parts;
    const { task, holders, fallbacks } = write;
    if (!write.hasReplied) {
      if (!isMet(task.writeQuorum, (replica) => holders.has(replica) || fallbacks.covers(replica))) return;
      write.hasReplied = true;
      core.answer(task.asker, describeWrite(write));
    }

    const mayConfirm = (replica: NodeId): boolean =>
      !detector.isSuspected(replica) || fallbacks.mayCover(replica);
    if (!task.isSloppy || !listMissing(write).some(mayConfirm)) this.#end(write);
  }

  /**
   * After a sloppy write, this node keeps a hint for each replica that has stayed silent or has no fallback node. Such
   * a hint does not count towards the quorum, because this node's disk could then count twice.
   */
  #end(write: Write): void {
    const { core, hints } = this.#parts;
    const { id, task, written } = write;
    this.#waiting.delete(id);
    if (!task.isSloppy) return;
    for (const replica of listMissing(write)) {
      if (replica !== core.self) hints.add(replica, task.key, written);
    }
  }
}

function listMissing({ task, holders, fallbacks }: Write): readonly NodeId[] {
  return task.replicas.filter((replica) => !holders.has(replica) && !fallbacks.covers(replica));
}

function describeWrite({ answer, holders, fallbacks }: Write): Extract<Outcome, { type: 'ok' }> {
  const { at, result, context } = answer;
  return {
    type: 'ok',
    at,
    result,
    context,
    copies: holders.size,
    holders: [...holders],
    ...fallbacks.outcomeField,
  };
}
