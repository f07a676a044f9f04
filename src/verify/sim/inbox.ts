/**
 * The inputs that have arrived at a simulated node, and wait for its next turn: messages, requests and commands. A turn
 * takes them by priority: first the lane `ctl`, then the lane `log` together with requests and commands, then `bulk`.
 */
import type { Lane } from '../../replication/messages/message-class.ts';
import type { Input, Message } from '../../replication/protocol.ts';
import { replacedBy } from './coalesce.ts';
import type { RequestId } from '../../replication/requests/request.ts';

type Timeless<T> = T extends unknown ? Omit<T, 'now' | 'wall'> : never;
/** An input without its times, which it gets when a turn takes it. */
export type Arrival = Timeless<Input>;

const laneRanks = { ctl: 0, log: 1, bulk: 2 } as const;

interface Waiting {
  readonly arrival: Arrival;
  /** The lowest rank comes first. Inputs of the same rank stay in the order of their arrival. */
  readonly rank: number;
  readonly lane: Lane | null;
  /** The time of the arrival. */
  readonly at: number;
  /** True if it was waiting when the node resumed from a long pause. No timer may fire until a turn has taken it. */
  marked?: boolean;
}

export class SimInbox {
  #waiting: Waiting[] = [];

  push(arrival: Arrival, lane: Lane | null, at: number): void {
    if (arrival.type === 'message') this.#coalesce(arrival, lane);
    this.#waiting.push({ arrival, lane, at, rank: lane === null ? 1 : laneRanks[lane] });
  }

  /** Removes the waiting message that this one makes obsolete, such as an older heartbeat of the same sender. */
  #coalesce({ from, message }: Extract<Arrival, { type: 'message' }>, lane: Lane | null): void {
    const sameLane: Waiting[] = [];
    const messages: Message[] = [];
    for (const waiting of this.#waiting) {
      const { arrival } = waiting;
      if (arrival.type !== 'message' || arrival.from !== from || waiting.lane !== lane) continue;
      sameLane.push(waiting);
      messages.push(arrival.message);
    }
    const replaced = replacedBy(message, messages);
    if (replaced >= 0) this.#waiting = this.#waiting.filter((waiting) => waiting !== sameLane[replaced]);
  }

  /** Puts inputs before all others, because the turn that took them ended without them. */
  putBack(arrivals: readonly Arrival[], at: number): void {
    this.#waiting.unshift(...arrivals.map((arrival) => ({ arrival, lane: null, rank: 0, at })));
  }

  /** Removes a request whose connection has closed. False: a turn has already taken it. */
  forget(id: RequestId): boolean {
    const left = this.#waiting.filter(({ arrival }) => arrival.type !== 'request' || arrival.id !== id);
    const found = left.length < this.#waiting.length;
    this.#waiting = left;
    return found;
  }

  clear(): void {
    this.#waiting = [];
  }

  /** Called when the node resumes from a long pause. Marks all waiting inputs, which must come before any timer. */
  mark(): void {
    for (const waiting of this.#waiting) waiting.marked = true;
  }

  /** Removes the marks of requests that a rate limit holds back, because timers do not wait for those. */
  unmark(mayTake: (arrival: Arrival) => boolean): void {
    for (const waiting of this.#waiting) if (!mayTake(waiting.arrival)) waiting.marked = false;
  }

  get marked(): number {
    return this.#waiting.reduce((sum, { marked }) => sum + (marked === true ? 1 : 0), 0);
  }

  some(mayTake: (arrival: Arrival) => boolean): boolean {
    return this.#waiting.some(({ arrival }) => mayTake(arrival));
  }

  /** Takes at most `size` inputs that `mayTake` allows, and calls `onTake` for each. `all`: no such input is left. */
  take(
    size: number,
    mayTake: (arrival: Arrival) => boolean,
    onTake: (arrival: Arrival, at: number) => void,
  ): { readonly arrivals: readonly Arrival[]; readonly all: boolean } {
    const taken = new Set<Waiting>();
    let all = true;
    for (const waiting of this.#waiting.toSorted((a, b) => a.rank - b.rank)) {
      if (!mayTake(waiting.arrival)) continue;
      all = taken.size < size;
      if (!all) break;
      taken.add(waiting);
      onTake(waiting.arrival, waiting.at);
    }
    this.#waiting = this.#waiting.filter((waiting) => !taken.has(waiting));
    return { arrivals: [...taken].map(({ arrival }) => arrival), all };
  }
}
