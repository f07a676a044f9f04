/**
 * The requests of clients that wait for the replica of one shard. The replica takes them in *turns*: batches of one transaction.
 *
 * Each client has its own queue, so that a long pipeline cannot starve the others. Clients are served round-robin, up to 16
 * requests in a row: if A has queued 100 requests and B one, the order is 16 of A, the one of B, and the rest of A.
 */
import type { Outcome, Request, RequestId } from '../../replication/requests/request.ts';
import type { Clock } from '../../replication/turn.ts';
import type { Counters } from './counters.ts';
import { Fifo } from '../../lib/fifo.ts';
import { PassingMap } from '../../lib/passing-map.ts';
import type { Source, TakenInput } from './source.ts';

/** A client whose requests wait in the queue. */
export interface Requester {
  /** The client can get no more replies. */
  readonly closed: boolean;
  /** False while too many of its replies are unread. Its requests then wait. */
  readonly canTakeReplies: boolean;
}

export interface Submitted {
  readonly request: Request;
  /** Size of the command. */
  readonly bytes: number;
  /** Called with the outcome, at most once. */
  readonly answer: (outcome: Outcome) => void;
}

export type AnswerListener = (request: Request, outcome: Outcome) => void;

export interface QueuedRequest extends Submitted {
  readonly id: RequestId;
}

interface WaitingRequest extends QueuedRequest {
  readonly since: number;
}

/** Decides when requests may be taken, for the fault `limit`. */
export interface RequestGate {
  /** The rate of requests is limited. Then no client has several in a row. */
  readonly hasLimit: boolean;
  isOpen(): boolean;
  /** Called for each request that is taken. `since`: when it began to wait. */
  pass(since: number): void;
}

interface RequesterQueue {
  readonly requester: Requester;
  readonly requests: Fifo<WaitingRequest>;
  /** It is in `#ready` or is `#serving`. If it is not, but has requests, its client must read replies first. */
  ready: boolean;
}

/** The largest number of requests of one client in a row. Their replies then leave in one write. */
const maxInARow = 16;

export class RequestQueue implements Source {
  readonly #counters: Counters;
  readonly #gate: RequestGate;
  readonly #now: () => number;
  readonly #onAnswer: AnswerListener | undefined;
  readonly #queues = new PassingMap<Requester, RequesterQueue>();
  readonly #ready = new Fifo<RequesterQueue>();
  /** The client that is served next again, and the number of requests it has had in a row. */
  #serving: RequesterQueue | null = null;
  #served = 0;
  #lastTakenAt = 0;
  /** Requests that a turn has taken and that have no outcome yet. */
  readonly #open = new PassingMap<RequestId, QueuedRequest>();

  constructor(counters: Counters, gate: RequestGate, now: () => number, onAnswer?: AnswerListener) {
    this.#counters = counters;
    this.#gate = gate;
    this.#now = now;
    this.#onAnswer = onAnswer;
  }

  /** The number of clients whose requests can be taken. It is 0 while the gate is shut, so that no empty turns run. */
  get waiting(): number {
    const queues = this.#ready.size + (this.#serving === null ? 0 : 1);
    return queues > 0 && this.#gate.isOpen() ? queues : 0;
  }

  /** When a turn last took a request, on the node's clock; 0 if none has. */
  get lastTakenAt(): number {
    return this.#lastTakenAt;
  }

  /** The number of requests that wait for a turn, and how long the oldest has waited. */
  queued(): { readonly requests: number; readonly oldestMs: number } {
    const now = this.#now();
    let count = 0;
    let since = now;
    for (const { requests } of this.#queues.values()) {
      count += requests.size;
      since = Math.min(since, requests.first?.since ?? now);
    }
    return { requests: count, oldestMs: now - since };
  }

  add(requester: Requester, { id, request, bytes, answer }: QueuedRequest): void {
    let queue = this.#queues.get(requester);
    if (queue === undefined) {
      queue = { requester, requests: new Fifo<WaitingRequest>(), ready: false };
      this.#queues.set(requester, queue);
    }
    queue.requests.push({ id, request, bytes, answer, since: this.#now() });
    this.#makeReady(queue);
  }

  /** Call it when a client reads replies again, or is gone. Returns true when its requests now wait for a turn. */
  resume(requester: Requester): boolean {
    const queue = this.#queues.get(requester);
    if (queue === undefined || queue.ready || queue.requests.size === 0) return false;
    this.#makeReady(queue);
    return true;
  }

  take({ now, wall }: Clock): TakenInput | null {
    while (this.waiting > 0) {
      if (this.#serving === null) this.#served = 0;
      const queue = this.#serving ?? this.#ready.shift()!;
      this.#serving = null;
      queue.ready = false;

      if (queue.requester.closed) {
        this.#dropRequests(queue);
        continue;
      }
      // `resume` puts this client back once it has read its replies.
      if (!queue.requester.canTakeReplies) continue;

      const queued = queue.requests.shift()!;
      this.#served += 1;
      if (queue.requests.size === 0) this.#queues.delete(queue.requester);
      else if (this.#served < maxInARow && !this.#gate.hasLimit) this.#serveAgain(queue);
      else this.#makeReady(queue);

      this.#open.set(queued.id, queued);
      this.#gate.pass(queued.since);
      this.#lastTakenAt = now;
      return {
        input: { type: 'request', id: queued.id, request: queued.request, now, wall },
        bytes: queued.bytes,
      };
    }
    return null;
  }

  /** Returns false when the request is not from this queue. */
  reply(id: RequestId, outcome: Outcome): boolean {
    const queued = this.#open.get(id);
    if (queued === undefined) return false;
    this.#open.delete(id);
    this.#onAnswer?.(queued.request, outcome);
    queued.answer(outcome);
    return true;
  }

  /** Answers all requests: `taken` to those that a turn has taken, `waiting` to the others. */
  answerAll(taken: Outcome, waiting: Outcome): void {
    for (const { answer } of this.#open.values()) answer(taken);
    this.#open.clear();
    const queues = this.#queues.values();
    this.#queues.clear();
    for (const { requests } of queues) {
      for (let next = requests.shift(); next !== undefined; next = requests.shift()) next.answer(waiting);
    }
  }

  #serveAgain(queue: RequesterQueue): void {
    queue.ready = true;
    this.#serving = queue;
  }

  #makeReady(queue: RequesterQueue): void {
    if (queue.ready) return;
    queue.ready = true;
    this.#ready.push(queue);
  }

  #dropRequests(queue: RequesterQueue): void {
    this.#queues.delete(queue.requester);
    while (queue.requests.shift() !== undefined) this.#counters.count('client-gone');
  }
}
