import type { NodeConditions } from '../../faults/conditions.ts';
import { FaultyMachine } from '../../faults/machine.ts';
import { TokenBucket } from '../../lib/token-bucket.ts';
import type { Scheduler } from './scheduler.ts';

/** The calendar time of all machines when a world begins, in ms. */
export const calendarStart = 1_700_000_000_000;

/**
 * The machine of a simulated node, which outlives its processes. `FaultyMachine` gives it a clock that can be wrong.
 * This class adds the fault `limit`: at 20 requests a second, a token bucket lets one request through every 50 ms.
 */
export class SimMachine extends FaultyMachine {
  /** Null without a limit. */
  #bucket: TokenBucket | null = null;
  /** The last time at which a request had to wait. */
  #lastThrottledAt = -Infinity;

  constructor(time: Scheduler) {
    super({ monotonic: () => time.now, calendar: () => calendarStart + time.now });
  }

  override apply(conditions: NodeConditions): void {
    const { limitPerS } = conditions;
    if (limitPerS !== this.conditions.limitPerS) {
      this.#bucket = limitPerS === null ? null : new TokenBucket(limitPerS, 1, this.clock.now());
    }
    super.apply(conditions);
  }

  /** Whether the machine may serve another request now. */
  isOpen(): boolean {
    const now = this.clock.now();
    if ((this.#bucket?.waitMs(now) ?? 0) === 0) return true;
    this.#lastThrottledAt = now;
    return false;
  }

  /** The time until the machine may serve another request, as the duration of a timer. */
  untilOpenMs(): number {
    return this.clock.timerMs(this.#bucket?.waitMs(this.clock.now()) ?? 0);
  }

  /** Records that the machine serves a request. `arrivedAt` is a time of its own clock. */
  serve(arrivedAt: number): void {
    if (this.#bucket === null) return;
    const now = this.clock.now();
    this.#bucket.take(now);
    this.hit('limitPerS', 'requests');

    // The request counts as delayed only if the limit has held one back since it arrived.
    if (this.#lastThrottledAt < arrivedAt) return;
    this.hit('limitPerS', 'delayed');
    this.hit('limitPerS', 'waitMs', now - arrivedAt);
  }
}
