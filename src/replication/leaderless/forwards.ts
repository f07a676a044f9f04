/**
 * Forwards a write to a replica of its key, if this node does not store the key or its disk is full. Only a replica can make
 * the new version, because a version is identified by a counter on the replica's disk.
 *
 * Suppose that n4 forwards a write to n1. If n1 refuses it as `unavailable`, n4 tries n2. If n1 stays silent, the outcome is
 * unknown: n4 neither repeats the message nor tries n2, because that could make a second version of the same write.
 */
import { nodeList, type NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import type { LeaderlessCore } from './core.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { MessageOf } from './message.ts';
import { placeTask, type Task } from './task.ts';
import { Waiting } from './waiting.ts';

/** The share of the remaining time that the replica gets, so that its reply arrives before the client's time is up. */
const timeShare = 0.8;
/** The number of forwarded writes that a node remembers for each peer, to recognise a frame that comes twice. */
const maxRemembered = 1024;

interface Forward {
  readonly task: Task;
  readonly untilMs: number;
  readonly to: NodeId;
  readonly refusedBy: readonly NodeId[];
}

export class Forwards {
  readonly #core: LeaderlessCore;
  readonly #detector: FailureDetector;
  readonly #waiting: Waiting<Forward>;
  readonly #received = new Map<NodeId, ReceivedNumbers>();

  constructor(core: LeaderlessCore, detector: FailureDetector) {
    this.#core = core;
    this.#detector = detector;
    this.#waiting = new Waiting(core);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Prefers a replica in this node's region. Refuses the write if this node hears no replica. */
  begin(task: Task, refusedBy: readonly NodeId[] = []): void {
    const { replicas, request, untilMs } = task;
    const { self, ring } = this.#core;
    const candidates = replicas.filter((node) => this.#isReachable(node) && !refusedBy.includes(node));
    const to = candidates.find((node) => ring.regionOf(node) === ring.regionOf(self)) ?? candidates[0];
    const incarnation = to === undefined ? null : this.#detector.incarnationOf(to);
    if (to === undefined || incarnation === null) {
      const why = replicas.includes(self)
        ? `the disk of ${self} is full, and it hears no other`
        : `${self} hears no`;
      const detail = `${why} replica of the key: they are on ${nodeList(replicas)}`;
      const suspects = replicas.filter((node) => this.#detector.isSuspected(node));
      this.#core.refuse(task.asker, detail, suspects);
      return;
    }

    const operation = this.#core.newOperation();
    const withinMs = (untilMs - this.#core.now) * timeShare;
    this.#core.send(to, { class: 'forward', ...operation, for: incarnation, request, withinMs });
    this.#waiting.add(operation.id, { task, untilMs, to, refusedBy });
  }

  onForwarded({ id, outcome }: MessageOf<'forwarded'>): void {
    const forward = this.#waiting.get(id);
    if (forward === undefined) return;
    this.#waiting.delete(id);

    const task = placeTask(this.#core, forward.task);
    const refusedBy = [...forward.refusedBy, forward.to];
    const mayRetry = outcome.type === 'refused' && outcome.code === 'unavailable';
    const isUntried = (node: NodeId): boolean => !refusedBy.includes(node) && this.#isReachable(node);
    if (mayRetry && task.replicas.some(isUntried)) this.begin(task, refusedBy);
    else this.#core.answer(task.asker, outcome);
  }

  onDeadline(): void {
    for (const { task } of this.#waiting.takeDue()) {
      this.#core.answer(task.asker, { type: 'unknown', code: 'not-replicated' });
      this.#core.trace('write-unknown', { at: null, code: 'not-replicated', copies: null });
    }
  }

  /** Whether this node may carry out a write that was forwarded to it: the network can deliver a message twice. */
  isNew({ from, disk, boot }: MessageInput, { number, for: incarnation }: MessageOf<'forward'>): boolean {
    // A replica forgets the numbers when it is created again, so it ignores writes that were meant for an earlier one.
    if (!this.#core.isSameProcess(incarnation) || incarnation.startedAt !== this.#core.startedAt)
      return false;

    let received = this.#received.get(from);
    if (received === undefined || received.disk !== disk || received.boot !== boot) {
      received = { disk, boot, numbers: new Set(), forgottenUpTo: 0 };
      this.#received.set(from, received);
    }
    if (number <= received.forgottenUpTo || received.numbers.has(number)) return false;

    received.numbers.add(number);
    if (received.numbers.size > maxRemembered) {
      const [oldest] = received.numbers;
      received.numbers.delete(oldest!);
      received.forgottenUpTo = Math.max(received.forgottenUpTo, oldest!);
    }
    return true;
  }

  #isReachable(node: NodeId): boolean {
    return this.#detector.incarnationOf(node) !== null && !this.#detector.isSuspected(node);
  }
}

/** The numbers of the writes that one process of a peer has forwarded to this node. */
interface ReceivedNumbers {
  readonly disk: number;
  readonly boot: number;
  readonly numbers: Set<number>;
  /** The frames with this number and all lower ones count as carried out. */
  forgottenUpTo: number;
}
