import { PassingMap } from '../../lib/passing-map.ts';
import { type Op, keyOfOp } from '../../replication/requests/request.ts';

interface Step {
  /** The number of earlier requests that have to end first. */
  waitsFor: number;
  /** The requests that wait for the end of this one. */
  readonly next: Step[];
  readonly start: () => void;
}

/**
 * Starts each request of a connection after the earlier ones on the same key have ended. Requests on different keys run
 * side by side. A request that has not exactly one key counts as one on all keys.
 */
export class KeyOrder {
  /** The newest open request of each key. `null`: the newest one on all keys; those of single keys came after it. */
  readonly #newest = new PassingMap<string | null, Step>();

  /** `start` gets a function that it must call when the request has ended. */
  add(op: Op, start: (end: () => void) => void): void {
    const key = keyOfOp(op);
    const earlier = key === null ? this.#newest.values() : this.#newestOn(key);
    const step: Step = {
      waitsFor: earlier.length,
      next: [],
      start: () => start(() => this.#end(key, step)),
    };
    for (const { next } of earlier) next.push(step);
    if (key === null) this.#newest.clear();
    this.#newest.set(key, step);
    if (step.waitsFor === 0) step.start();
  }

  #newestOn(key: string): readonly Step[] {
    const newest = this.#newest.get(key) ?? this.#newest.get(null);
    return newest === undefined ? [] : [newest];
  }

  #end(key: string | null, step: Step): void {
    if (this.#newest.get(key) === step) this.#newest.delete(key);
    for (const one of step.next) {
      one.waitsFor -= 1;
      if (one.waitsFor === 0) one.start();
    }
  }
}
