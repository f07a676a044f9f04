/**
 * All nodes share one machine, so runs that compete for the processor show latency and downtime that no setting has caused. With
 * three runs at a time on two cores, a write that takes 47 ms alone takes 60 ms.
 */
import { availableParallelism, cpus } from 'node:os';
import { formatDuration } from '../../../lib/duration.ts';
import { meterMachine } from '../run/busy-machine.ts';
import type { PlannedRow } from './plan.ts';

/** With more, the one process that plays all stories would be late with their faults. */
const maxJobs = 8;
/** Above this share of all cores, processes often wait for one. */
const busyShare = 0.8;
/** A shorter stall hardly shows in a downtime. */
const longStallMs = 500;

/** How many runs can overlap without competing for the processor. */
export function chooseJobs(rows: readonly Pick<PlannedRow, 'cores'>[]): number {
  const jobs = Math.floor(availableParallelism() / Math.max(...rows.map(({ cores }) => cores)));
  return Math.min(Math.max(jobs, 1), maxJobs);
}

/** Begins to watch the machine. The returned function ends that, and has a sentence for each sign of contention. */
export function meterContention(): () => readonly string[] {
  const endMeter = meterMachine();
  const before = readProcessorTimes();
  return () => {
    const { stallMs } = endMeter();
    const after = readProcessorTimes();
    const share = 1 - (after.idle - before.idle) / (after.total - before.total);
    const signs = [
      ...(share > busyShare ? [`its cores were ${Math.round(100 * share)} % busy`] : []),
      ...(stallMs > longStallMs ? [`replab stood still for ${formatDuration(stallMs)}`] : []),
    ];
    if (signs.length === 0) return [];
    return [
      `This machine was overloaded: ${signs.join(', and ')}. Latency and downtime are probably too high, and the other figures unreliable. End other work, or lower \`--jobs\`.`,
    ];
  };
}

function readProcessorTimes(): { readonly idle: number; readonly total: number } {
  const sums = { idle: 0, total: 0 };
  for (const { times } of cpus()) {
    sums.idle += times.idle;
    sums.total += times.user + times.nice + times.sys + times.irq + times.idle;
  }
  return sums;
}
