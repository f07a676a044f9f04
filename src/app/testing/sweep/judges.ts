/** The two ways to judge the data that a run has left: a comparison with the clean runs, and `--verify`. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readDataset } from '../../../cluster/client/read-dataset.ts';
import { TableCache } from '../../../cluster/servers/drivers/table-cache.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { CommitList, TrapEffect } from '../../../model/commit.ts';
import { joinDatasets, type Dataset } from '../../../model/dataset.ts';
import { CleanRuns, type ComparedCommits } from './datasets/clean-runs.ts';
import type { SplitValue } from './datasets/split-values.ts';
import { findLeftTime, type LeftTime } from './traces/failure-signs.ts';
import {
  deriveLimitMs,
  describeEnd,
  runCaptured,
  type CapturedRun,
  type ProgramSetting,
} from '../program/captured-run.ts';
import type { SweepOptions } from './options.ts';
import type { RunJudgement } from './result.ts';

/** The time to read all data once. */
const readMs = 300_000;

export interface Judge {
  /** Only a comparer has these, and `comparison` only after the clean runs. `starts` and `caches` have the data of each store before a run. */
  readonly starts?: readonly Dataset[];
  readonly caches?: readonly TableCache[];
  readonly comparison?: CleanRuns | undefined;
  /** Call this after each clean run. */
  learn(list: CommitList): Promise<Pick<RunJudgement, 'verify'>>;
  judge(effect: TrapEffect, run: ComparedCommits & { readonly program: CapturedRun }): Promise<JudgedData>;
}

export interface JudgedData {
  readonly judgement: RunJudgement;
  /** The data of each store. */
  readonly ends?: readonly Dataset[];
  findTime?(): LeftTime;
  findSplit?(): SplitValue | undefined;
}

/** Call this before the first run. */
export async function createComparer(
  clusters: readonly ClusterConnection[],
  signal: AbortSignal,
  { ignore, cache }: Pick<SweepOptions, 'ignore' | 'cache'>,
): Promise<Judge> {
  const caches = clusters.map(() => new TableCache());
  const read = (way: 'fill' | 'read' = 'read'): Promise<readonly Dataset[]> =>
    awaitAll(
      clusters.map((cluster, at) =>
        readDataset(cluster, { withinMs: readMs, signal }, undefined, caches[at]![way]),
      ),
    );
  const starts = await read('fill');
  const start = joinDatasets(starts);
  let first: { readonly end: Dataset; readonly list: CommitList } | undefined;
  let clean: CleanRuns | undefined;
  return {
    starts,
    caches,
    get comparison() {
      return clean;
    },
    async learn(list) {
      const end = joinDatasets(await read());
      if (first === undefined) first = { end, list };
      else
        clean = new CleanRuns({ start, ends: [first.end, end], commits: [first.list, list], ignore, cache });
      return {};
    },
    async judge(effect, run) {
      const beganMs = Date.now() - run.program.tookMs;
      const ends = await read();
      const end = joinDatasets(ends);
      const { verdict, differences, count, ...rest } = clean!.compare(
        end,
        effect,
        run,
        end.readAtMs - beganMs,
      );
      const judgement: RunJudgement = {
        verdict: verdict === 'equal' ? 'passed' : verdict,
        details: differences,
        ...rest,
        ...(count > differences.length && { omitted: count - differences.length }),
      };
      return {
        judgement,
        ends,
        findTime: () => findLeftTime(start, first!.end, end),
        findSplit: () => clean!.findSplit(end),
      };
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
    async judge(_, { program }) {
      if (program.exit !== 0) return { judgement: { verdict: 'unknown', details: [] } };
      const verify = await run(timeout ?? deriveLimitMs(clean));
      if (verify.exit === 0) return { judgement: { verdict: 'passed', details: [], verify } };
      const verdict = verify.exit === null ? 'unknown' : 'rejected';
      return { judgement: { verdict, details: [`--verify ${describeEnd(verify)}`], verify } };
    },
  };
}
