/**
 * Keeps the pipelined requests of one connection in order for each key, in modes whose replicas can finish a later request first.
 *
 * A request starts when the earlier ones on its key have ended, so `SET x 1`, `SET x 2` and `GET x` in one packet return 2.
 * Requests on different keys run concurrently. A request without exactly one key, such as DBSIZE, is a barrier: it waits
 * for all earlier requests, and all later ones wait for it.
 */
import { PassingMap } from '../../lib/passing-map.ts';
import { type Op, keyOfOp } from '../../replication/requests/request.ts';

interface OpenRequest {
  /** The number of earlier requests that have to end first. */
  waitsFor: number;
  /** The requests that wait for the end of this one. */
  readonly waiters: OpenRequest[];
  readonly start: () => void;
}

export class KeyOrder {
  /** The newest open request on each key. The key `null` has the newest barrier, which is older than all other entries. */
  readonly #newest = new PassingMap<string | null, OpenRequest>();

  /** `start` gets a function that it must call when the request has ended. */
  add(op: Op, start: (end: () => void) => void): void {
    const key = keyOfOp(op);
    const earlier = key === null ? this.#newest.values() : this.#newestOn(key);
    const request: OpenRequest = {
      waitsFor: earlier.length,
      waiters: [],
      start: () => start(() => this.#end(key, request)),
    };
    for (const { waiters } of earlier) waiters.push(request);
    if (key === null) this.#newest.clear();
    this.#newest.set(key, request);
    if (request.waitsFor === 0) request.start();
  }

  #newestOn(key: string): readonly OpenRequest[] {
    const newest = this.#newest.get(key) ?? this.#newest.get(null);
    return newest === undefined ? [] : [newest];
  }

  #end(key: string | null, request: OpenRequest): void {
    if (this.#newest.get(key) === request) this.#newest.delete(key);
    for (const waiter of request.waiters) {
      waiter.waitsFor -= 1;
      if (waiter.waitsFor === 0) waiter.start();
    }
  }
}
