import { assert } from '../../lib/assert.ts';
import { Heap } from '../../lib/heap.ts';
import type { Rng } from '../../lib/rng.ts';

/** The unit of virtual time. It is a binary fraction, so that sums are exact and no rounding makes a timer early. */
const quantumMs = 1 / 16;

/** Rounds a duration up to a multiple of the unit. */
function quantize(ms: number): number {
  return Math.ceil(ms / quantumMs) * quantumMs;
}

/** The lowest and the highest value, both included. */
export type Range = readonly [low: number, high: number];

/** Draws a duration from `range`. All durations are equally likely. */
export function drawMs(rng: Rng, range: Range): number {
  return quantize(range[0] + rng.next() * (range[1] - range[0]));
}

interface Scheduled {
  readonly at: number;
  run(): void;
}

/** Virtual time. It jumps from one event to the next, and stands still during an event. */
export class Scheduler {
  readonly #heap = new Heap<Scheduled>((a, b) => a.at - b.at);
  #now = 0;

  /** The virtual time since the world began, in ms. */
  get now(): number {
    return this.#now;
  }

  after(delayMs: number, run: () => void): void {
    assert(delayMs >= 0, 'virtual time does not run backwards', { delayMs });
    this.#heap.push({ at: this.#now + quantize(delayMs), run });
  }

  /** Runs the next event, unless it comes after `until`. False: there was none. */
  next(until: number): boolean {
    const first = this.#heap.peek();
    if (first === undefined || first.at > until) return false;
    this.#heap.pop();
    this.#now = first.at;
    first.run();
    return true;
  }

  /** Moves the time forward to `at` without an event. */
  skipTo(at: number): void {
    this.#now = Math.max(this.#now, at);
  }
}
