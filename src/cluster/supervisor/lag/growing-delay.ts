/**
 * Lets a long delay begin gradually, for servers whose timeouts cannot change while they run, such as etcd. A sudden delay
 * of 10 s would be 10 s of silence on the link, and the servers would drop their connection.
 *
 * So the delay grows by 60 ms every 100 ms. A goal of 10 s is reached after about 17 s, and heartbeats keep arriving meanwhile.
 */
import type { ActiveFault } from '../../../faults/fault.ts';
import { isClientEndpoint } from '../../../model/link-endpoint.ts';

/** A delay that grows by this share of the time makes the gaps between heartbeats 2.5 times as long. */
const growth = 0.6;
/** Limits the step after a stall of the supervisor, because a link is silent for as long as its delay jumps. */
const longestStepMs = 200;

/** The next value of a delay that must leave no long silence on its link. */
export function growDelay(delayMs: number, goalMs: number, passedMs: number): number {
  return Math.min(goalMs, delayMs + Math.min(longestStepMs, Math.max(1, Math.round(growth * passedMs))));
}

/** True if bytes that leave now get the whole delay: the rest grows while they are in flight, with time to spare. */
export function hasGrownEnough(delayMs: number, goalMs: number): boolean {
  return delayMs >= goalMs / 2;
}

/** A delay up to this may begin at once: etcd ends a stream after 5 s of silence, and has a heartbeat every 1.7 s on it. */
const longestJumpMs = 3000;

/** Grows the long delays that `replab link` puts between nodes. */
export class GrowingLinks {
  #delays = new Map<string, { readonly delayMs: number; readonly goalMs: number }>();
  #atMs = 0;

  get isGrowing(): boolean {
    return [...this.#delays.values()].some(({ delayMs, goalMs }) => delayMs < goalMs);
  }

  isInForce(fault: string): boolean {
    const { delayMs = 0, goalMs = 0 } = this.#delays.get(fault) ?? {};
    return hasGrownEnough(delayMs, goalMs);
  }

  /** Returns the faults with the delays that they have reached. */
  step(faults: readonly ActiveFault[], nowMs: number): readonly ActiveFault[] {
    const before = this.#delays;
    const passedMs = nowMs - this.#atMs;
    this.#delays = new Map();
    this.#atMs = nowMs;
    return faults.map((fault) => {
      const { id, params } = fault;
      if (params.kind !== 'link' || params.delayMs <= longestJumpMs) return fault;
      if (params.from.every(isClientEndpoint) || params.to.every(isClientEndpoint)) return fault;
      const delayMs = growDelay(before.get(id)?.delayMs ?? 0, params.delayMs, passedMs);
      this.#delays.set(id, { delayMs, goalMs: params.delayMs });
      return { ...fault, params: { ...params, delayMs } };
    });
  }
}
