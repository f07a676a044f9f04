import { Heap } from '../../lib/heap.ts';

export interface Timed {
  fire(now: number): void;
}

/** Node's timers count whole milliseconds, so targets may fire half a millisecond early. The mean error is then zero. */
const slackMs = 0.5;

/** One heap and one Node timer for all pipes and flows of a proxy, however many there are. */
export class TimerQueue {
  readonly #heap = new Heap<{ readonly at: number; readonly target: Timed }>((a, b) => a.at - b.at);
  /** When each target fires next. Heap entries with another time are outdated. */
  readonly #nextTimes = new Map<Timed, number>();
  #timer: NodeJS.Timeout | null = null;
  #timerAt = Infinity;
  #closed = false;

  /** Makes `target` fire at `at`, unless an earlier time is already set. */
  set(target: Timed, at: number): void {
    if (this.#closed || at >= (this.#nextTimes.get(target) ?? Infinity)) return;
    this.#nextTimes.set(target, at);
    this.#heap.push({ at, target });
    if (at < this.#timerAt) this.#setTimer(at);
  }

  /** Nothing fires any more. */
  close(): void {
    this.#closed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#nextTimes.clear();
  }

  #setTimer(at: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timerAt = at;
    this.#timer = setTimeout(() => this.#fireDue(), Math.max(1, Math.round(at - performance.now())));
  }

  #fireDue(): void {
    this.#timer = null;
    this.#timerAt = Infinity;
    const now = performance.now();
    // Collect the due targets before any fires. A target that asks to fire again at once then waits for the next timer,
    // so that it cannot starve the sockets.
    const due: { readonly at: number; readonly target: Timed }[] = [];
    for (let first = this.#heap.peek(); first !== undefined; first = this.#heap.peek()) {
      if (first.at > now + slackMs) break;
      this.#heap.pop();
      if (this.#nextTimes.get(first.target) !== first.at) continue;
      this.#nextTimes.delete(first.target);
      due.push(first);
    }
    for (const { at, target } of due) target.fire(Math.max(now, at));
    const next = this.#heap.peek();
    if (next !== undefined && next.at < this.#timerAt && !this.#closed) this.#setTimer(next.at);
  }
}
