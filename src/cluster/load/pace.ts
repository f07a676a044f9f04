import { setTimeout as wait } from 'node:timers/promises';
import type { LoadPlan } from '../control/load-plan.ts';

/** Decides when operations are due, and when a load ends. */
export interface Pace {
  /**
   * Waits until the next operation of a slot is due, and returns that moment; null if the load is over. If the slot
   * was busy until later, it still gets the moment at which the operation was due, so that the delay counts as
   * latency.
   */
  next(slot: number): Promise<number | null>;
  /**
   * Pauses after an error if there is no rate, so that a client that is refused at once does not retry without a
   * pause.
   */
  rest(): Promise<void>;
  /**
   * The number of operations that were due before the end but never began, because all slots were busy. No latency
   * includes them.
   */
  notBegun(): number;
  /** Moves the start of the load to now, before its first operation. Returns that moment. */
  startNow(): number;
}

const restMs = 10;

/**
 * With a rate, operations are due at even intervals, in turn over the slots, even if earlier ones have not ended (an
 * open loop). Without a rate, each slot begins its next operation at once. If a slot slept until its operation was
 * due, latency counts from when it woke, because only its timer was late.
 */
export function createPace(
  {
    ratePerS,
    forMs,
    ops,
    clients,
    pipeline,
  }: Pick<LoadPlan, 'ratePerS' | 'forMs' | 'ops' | 'clients' | 'pipeline'>,
  nowMs: () => number,
  signal: AbortSignal,
  max: number,
): Pace {
  const slots = clients * pipeline;
  const turns = Array.from({ length: slots }, (_, slot) => slot);
  const limit = Math.min(ops ?? max, max);
  let startMs = 0;
  let endMs = forMs ?? Infinity;
  let begun = 0;
  let notBegun = 0;
  const sleep = async (ms: number): Promise<void> => {
    await wait(ms, undefined, { signal }).catch(() => {});
  };
  return {
    async next(slot) {
      let dueMs = nowMs();
      let missed = 0;
      if (ratePerS !== null) {
        const planned = startMs + (turns[slot]! * 1000) / ratePerS;
        turns[slot]! += slots;
        if (planned >= endMs) return null;
        if (planned > dueMs) {
          await sleep(planned - dueMs);
          dueMs = nowMs();
        } else {
          dueMs = planned;
        }
        if (endMs < Infinity) missed = Math.ceil(((endMs - planned) * ratePerS) / 1000 / slots);
      }
      if (signal.aborted || begun >= limit) return null;
      if (nowMs() >= endMs) {
        notBegun += missed;
        return null;
      }
      begun += 1;
      return dueMs;
    },
    notBegun: () => Math.min(notBegun, limit - begun),
    startNow() {
      startMs = nowMs();
      endMs += startMs;
      return startMs;
    },
    rest: () => (ratePerS === null ? sleep(restMs) : Promise.resolve()),
  };
}
