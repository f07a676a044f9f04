import { nodeList, type NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import type { LeaderlessCore } from './core.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { MessageOf } from './message.ts';
import { placeTask, type Task } from './task.ts';
import { Waiting } from './waiting.ts';

/**
 * The share of the remaining time that the other node gets, so that its answer arrives before the client's time is up.
 */
const timeShare = 0.8;
/** The number of forwarded writes that a node remembers for each peer, to recognise a frame that comes twice. */
const remembered = 1024;

interface Forward {
  readonly task: Task;
  readonly untilMs: number;
  readonly to: NodeId;
  readonly refusedBy: readonly NodeId[];
}

/**
 * Passes a write on to a replica of its key, if this node has none or its disk is full. Only a replica may name a
 * write, because the name belongs to the replica's disk.
 *
 * A forwarded write is tried at another replica only after a definite refusal. After silence, a second try could make a
 * second version of the same write, so the outcome is unknown.
 */
export class Forwards {
  readonly #core: LeaderlessCore;
  readonly #detector: FailureDetector;
  readonly #waiting: Waiting<Forward>;
  readonly #taken = new Map<NodeId, TakenNumbers>();

  constructor(core: LeaderlessCore, detector: FailureDetector) {
    this.#core = core;
    this.#detector = detector;
    this.#waiting = new Waiting(core);
  }

  get size(): number {
    return this.#waiting.size;
  }

  begin(task: Task, refusedBy: readonly NodeId[] = []): void {
    const { replicas, request, untilMs } = task;
    const { self, ring } = this.#core;
    const willing = replicas.filter((node) => this.#mayTake(node) && !refusedBy.includes(node));
    const to = willing.find((node) => ring.regionOf(node) === ring.regionOf(self)) ?? willing[0];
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
    const isLeft = (node: NodeId): boolean => !refusedBy.includes(node) && this.#mayTake(node);
    if (mayRetry && task.replicas.some(isLeft)) this.begin(task, refusedBy);
    else this.#core.answer(task.asker, outcome);
  }

  onDeadline(): void {
    for (const { task } of this.#waiting.takeDue()) {
      this.#core.answer(task.asker, { type: 'unknown', code: 'not-replicated' });
      this.#core.trace('write-unknown', { at: null, code: 'not-replicated', copies: null });
    }
  }

  /** False for a frame that came before, or so late that this replica cannot know whether it came before. */
  isNew({ from, disk, boot }: MessageInput, { number, for: incarnation }: MessageOf<'forward'>): boolean {
    if (!this.#core.isSameProcess(incarnation) || incarnation.startedAt !== this.#core.startedAt)
      return false;
    let taken = this.#taken.get(from);
    if (taken === undefined || taken.disk !== disk || taken.boot !== boot) {
      taken = { disk, boot, numbers: new Set(), forgotten: 0 };
      this.#taken.set(from, taken);
    }
    if (number <= taken.forgotten || taken.numbers.has(number)) return false;
    taken.numbers.add(number);
    if (taken.numbers.size > remembered) {
      const [oldest] = taken.numbers;
      taken.numbers.delete(oldest!);
      taken.forgotten = Math.max(taken.forgotten, oldest!);
    }
    return true;
  }

  #mayTake(node: NodeId): boolean {
    return this.#detector.incarnationOf(node) !== null && !this.#detector.isSuspected(node);
  }
}

interface TakenNumbers {
  readonly disk: number;
  readonly boot: number;
  readonly numbers: Set<number>;
  /** The frames with this number and all lower ones count as carried out. */
  forgotten: number;
}
