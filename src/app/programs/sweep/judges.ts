/** The two ways to judge the data that a run has left: a comparison with the clean runs, and `--verify`. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readDataset } from '../../../cluster/client/read-dataset.ts';
import type { CommitList } from '../../../model/commit.ts';
import type { Dataset } from '../../../model/dataset.ts';
import { CleanRuns } from '../../../verify/datasets/clean-runs.ts';
import {
  deriveLimitMs,
  describeEnd,
  runCaptured,
  type CapturedRun,
  type ProgramSetting,
} from './captured-run.ts';
import type { Target } from './plan.ts';
import type { RunJudgement, SweepResult } from './result.ts';

/** The time to read all data once. */
const readMs = 300_000;

export interface Judge {
  /** Call this after each clean run. */
  learn(list: CommitList): Promise<Pick<RunJudgement, 'verify'>>;
  judge(target: Target, run: CommitList & { readonly program: CapturedRun }): Promise<RunJudgement>;
  /** Adds what the judge did not see. Call this after the last run. */
  addLimits(result: SweepResult): void;
}

/** Call this before the first run. */
export async function createComparer(
  cluster: ClusterConnection,
  signal: AbortSignal,
  ignore: readonly string[],
): Promise<Judge> {
  const read = (): Promise<Dataset> => readDataset(cluster, { withinMs: readMs, signal });
  const start = await read();
  let first: { readonly end: Dataset; readonly list: CommitList } | undefined;
  let clean: CleanRuns;
  return {
    async learn(list) {
      const end = await read();
      if (first === undefined) first = { end, list };
      else clean = new CleanRuns({ start, ends: [first.end, end], commits: [first.list, list], ignore });
      return {};
    },
    async judge({ trap }, run) {
      const beganMs = Date.now() - run.program.tookMs;
      const data = await read();
      const { verdict, differences, count, places } = clean.compare(
        data,
        trap.effect,
        run,
        data.readAtMs - beganMs,
      );
      return {
        verdict: verdict === 'equal' ? 'passed' : verdict,
        details: differences,
        ...(places && { places }),
        ...(count > differences.length && { omitted: count - differences.length }),
      };
    },
    addLimits(result) {
      result.leftOut = clean.leftOut;
      for (const doubt of clean.doubts) result.doubts.add(doubt);
      result.warnings.push(...clean.listUnmatched());
    },
  };
}

export function createVerifier(line: string, setting: ProgramSetting, timeout: number | null): Judge {
  const run = (limitMs: number | null): Promise<CapturedRun> =>
    runCaptured(['/bin/sh', '-c', line], setting, limitMs);
  const clean: CapturedRun[] = [];
  return {
    async learn() {
      const verify = await run(timeout);
      clean.push(verify);
      return { verify };
    },
    async judge() {
      const verify = await run(timeout ?? deriveLimitMs(clean));
      if (verify.exit === 0) return { verdict: 'passed', details: [], verify };
      return {
        verdict: verify.exit === null ? 'unknown' : 'rejected',
        details: [`--verify ${describeEnd(verify)}`],
        verify,
      };
    },
    addLimits() {},
  };
}
