import { runSeeds } from '../../../src/verify/sim/pool.ts';
import { addReports, type SimReport } from '../../../src/verify/sim/report.ts';
import { runSeed, type SimRequest } from '../../../src/verify/sim/run.ts';

/** Runs seeds in this thread, one after another. Throws `RangeError` if there is no such mode. */
export function runSim(request: SimRequest): SimReport {
  let sum: SimReport | null = null;
  for (let i = 0; i < (request.seeds ?? 1); i += 1) {
    const report = runSeed(request, request.seed + i);
    sum = sum === null ? report : addReports(sum, report);
    if (report.failure !== null) break;
  }
  return sum!;
}

/** Gives the same report as `runSim`, but uses several threads. */
export async function runSimOn(jobs: number, request: SimRequest): Promise<SimReport> {
  let sum: SimReport | null = null;
  for await (const progress of runSeeds(request, jobs)) {
    if (progress.type === 'end') sum = sum === null ? progress.report : addReports(sum, progress.report);
  }
  return sum!;
}
