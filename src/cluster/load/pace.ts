/**
 * Decides when each operation of a load is due, and when the load ends. A *slot* runs one operation at a time; a client has one
 * slot, or several with `--pipeline`. Without a rate, a slot begins its next operation at once.
 *
 * With a rate, operations are due at even intervals even if earlier ones have not ended (an open loop), which avoids
 * coordinated omission. At 100 per second, slot 0 of two is due at 0, 20, 40 ms, and slot 1 at 10, 30 ms. If the first
 * operation of slot 0 takes 35 ms, its second one begins 15 ms late, and these 15 ms count as latency.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { LoadPlan } from '../control/load-plan.ts';

export interface Pace {
  /** Waits until the slot's next operation is due. Returns the moment from which its latency counts; null at the end. */
  next(slot: number): Promise<number | null>;
  /** Pauses after an error if there is no rate, so that a client that is refused at once does not spin. */
  rest(): Promise<void>;
  /** The number of operations that were due before the end but never began, because all slots were busy. */
  notBegun(): number;
  /** Moves the start of the load to now, before its first operation. Returns that moment. */
  startNow(): number;
}

const restMs = 10;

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
  maxOps: number,
): Pace {
  const slots = clients * pipeline;
  /** For each slot, the number of its next operation in the whole schedule. */
  const nextInSchedule = Array.from({ length: slots }, (_, slot) => slot);
  const limit = Math.min(ops ?? maxOps, maxOps);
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
      let remaining = 0;
      if (ratePerS !== null) {
        const planned = startMs + (nextInSchedule[slot]! * 1000) / ratePerS;
        nextInSchedule[slot]! += slots;
        if (planned >= endMs) return null;
        if (planned > dueMs) {
          await sleep(planned - dueMs);
          // A late timer is not the cluster's latency.
          dueMs = nowMs();
        } else {
          dueMs = planned;
        }
        // The slot's operations from this one to the end. They never begin if the time is up by now.
        if (endMs < Infinity) remaining = Math.ceil(((endMs - planned) * ratePerS) / 1000 / slots);
      }
      if (signal.aborted || begun >= limit) return null;
      if (nowMs() >= endMs) {
        notBegun += remaining;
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
