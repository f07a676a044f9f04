import type { ActiveFault } from '../../../faults/fault.ts';
import { isClientEndpoint } from '../../../model/link-endpoint.ts';

/** A delay that grows by this share of the time makes the gaps between heartbeats 2.5 times as long. */
const growth = 0.6;
/** After a stall of the supervisor, a larger step would be a silence. */
const longestStepMs = 200;

/** The next value of a delay that must leave no long silence on its link. */
export function growDelay(delayMs: number, goalMs: number, passedMs: number): number {
  return Math.min(goalMs, delayMs + Math.min(longestStepMs, Math.max(1, Math.round(growth * passedMs))));
}

/** True if bytes that leave now get the whole delay: the rest grows while they are in flight, with time to spare. */
export function hasGrownEnough(delayMs: number, goalMs: number): boolean {
  return delayMs >= goalMs / 2;
}

/** etcd ends a stream after 5 s of silence, and has a heartbeat every 1.7 s on it. */
const longestJumpMs = 3000;

/** The long delays of `link` between nodes, for servers with fixed timeouts. */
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
    const [before, passedMs] = [this.#delays, nowMs - this.#atMs];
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
