import { awaitAll } from '../../../lib/await-all.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import { hasReaderFailed } from '../../../model/commit.ts';
import type { AcceptedResults } from '../accepted.ts';
import type { ProgramHost, ProgramResult } from '../host.ts';
import { Series } from '../series.ts';
import { adviseOnLeftUp, describeLeftUp, listSecondStore, prefixStore } from '../stores.ts';
import { openSweepAccepted, SweepAcceptor } from './acceptance.ts';
import { formatAgain, nameProgram } from '../again-line.ts';
import { SweepJob } from './job.ts';
import { createComparer, createVerifier } from './judges.ts';
import type { SweepOptions } from './options.ts';
import type { Target } from './plan.ts';
import { addRunDoubts, concludeSweep, findCleanFailure, isNewFinding, SweepResult } from './result.ts';
import type { WatchedRun } from './runner.ts';
import { gradeSplit, warnOfSplits } from './split-check.ts';
import { listSweepFields } from './sweep-json.ts';
import { formatSweepJunit } from './sweep-junit.ts';
import { buildSweepPage } from './sweep-page.ts';
import { describeSweep, type SweepReport } from './sweep-text.ts';
import { Sweeper } from './sweeper.ts';
import { SweptProgram } from './swept-program.ts';

interface StartedSweep {
  readonly host: ProgramHost;
  readonly options: SweepOptions;
  readonly series: Series;
  /** By the index of their job. */
  readonly programs: ReadonlyMap<number, SweptProgram>;
  readonly result: SweepResult;
}

export async function sweepOnNewCluster(host: ProgramHost, options: SweepOptions): Promise<ProgramResult> {
  const result = new SweepResult();
  const series = new Series(host, 'sweep', options, result);
  const accepted = await openSweepAccepted(host, host.command, options);
  const programs = new Map<number, SweptProgram>();
  try {
    await series.start((at) => async ({ dir }, variables) => {
      programs.set(at, new SweptProgram(host, options, series.buildSetting(at, dir, variables)));
      await programs.get(at)!.startKeptServer();
    });
    return await sweepAndReport({ host, options, series, programs, result }, accepted);
  } finally {
    await awaitAll(Array.from(programs.values(), (one) => one.close()));
    await series.end();
  }
}

async function sweepAndReport(sweep: StartedSweep, accepted: AcceptedResults): Promise<ProgramResult> {
  const { host, options, series, result } = sweep;
  const { command } = host;
  const { seed, strict } = options;
  const { clusters, hidePasswords: hide } = series;
  const acceptor = new SweepAcceptor(accepted, hide);
  for (const name of ['ignore', 'cache'] as const)
    if (options.verify !== null && options[name].length > 0)
      result.warnings.push(`--${name} has no effect, because --verify judges the data.`);
  const checksSplits = host.isChecked('split-values');
  if (checksSplits && options.verify !== null)
    result.warnings.push('--check split-values has no effect, because --verify judges the data.');
  const beganMs = performance.now();
  await series.run(() =>
    withJobs(sweep, (jobs) =>
      new Sweeper(
        {
          jobs,
          stores: host.stores,
          options,
          progress: host.progress,
          grade: (run) => acceptor.mark(gradeSplit(run, checksSplits)),
        },
        result,
      ).sweep(),
    ),
  );
  const tookMs = Math.round(performance.now() - beganMs);
  const main = clusters.find(({ name }) => name === result.evidenceAt) ?? clusters[0]!;
  const cluster = main.name;
  let acceptance = acceptor.review(result, options, host);
  const isComplete = new Set(result.runs.map(({ target }) => target)).size === result.plan?.targets.length;
  await series.accept(
    isComplete && !result.isSpoiled,
    () => (acceptance = acceptor.save(result, acceptance)),
  );
  addRunDoubts(result, strict);
  if (!checksSplits) result.warnings.push(...warnOfSplits(result.runs));
  const again: SweepReport['again'] = (target) => formatTrapAgain(sweep, target);
  const title = `${nameProgram(command.map(hide))} on ${main.title}`;
  const report: SweepReport = Object.assign(result, { title, seed, strict, tookMs, acceptance, again });
  host.logLine(cluster);
  const forFiles = hideInReport(report, hide, (target) => formatTrapAgain(sweep, target, hide));
  const pages = await series.writeFiles(
    main,
    () => formatSweepJunit(forFiles),
    () => buildSweepPage(forFiles),
  );
  const hasEvidence = result.runs.some(isNewFinding) || findCleanFailure(result) !== undefined;
  const leftUp = options['leave-up'] && hasEvidence && (await main.release());
  if (leftUp) report.warnings.push(`${describeLeftUp(main)}, with the data of the last run.`);
  const json = {
    schema: 'replab.sweep/1',
    cluster,
    ...listSecondStore(host, main),
    command,
    ...listSweepFields(report),
    leftUp,
    ...(main.init && { init: main.init }),
    report: pages.at(-1) ?? null,
  };
  return {
    kind: 'document',
    json,
    text: (style, columns) => describeSweep(report, style, columns, pages),
    exit: series.chooseExit(concludeSweep(result)),
    ...(leftUp && { next: adviseOnLeftUp(main, ['env']) }),
  };
}

function formatTrapAgain(
  { host, result }: StartedSweep,
  { store, storeIndex, number, trap }: Target,
  hide?: (word: string) => string,
): string {
  const select = (nth: number): readonly string[] => [
    prefixStore(storeIndex === 0 ? undefined : store, `${nth}:${trap.effect}`),
  ];
  const chosen =
    result.orderVaries && trap.match !== null
      ? { only: select(trap.nth), match: [trap.match] }
      : { only: select(number) };
  return formatAgain(host, 'sweep', chosen, hide);
}

/** Keeps a connection to each cluster open while `work` runs. */
function withJobs(
  sweep: StartedSweep,
  work: (jobs: readonly SweepJob[]) => Promise<void>,
  jobs: readonly SweepJob[] = [],
): Promise<void> {
  const { options, series, programs, result } = sweep;
  const { signal } = series;
  const started = series.clusters[jobs.length];
  if (started === undefined) return work(jobs);
  const noteRun = ({ unread, program }: WatchedRun): void => {
    result.programRuns.count += 1;
    result.programRuns.tookMs += program.tookMs;
    result.isSpoiled ||= hasReaderFailed(unread);
    for (const { reason } of unread) result.doubts.add(`replab may have missed commits, because ${reason}.`);
  };
  return started.useAll(async (clusters) => {
    const swept = programs.get(jobs.length)!;
    await swept.prepareRun(clusters);
    const { verify, timeout } = options;
    const judge =
      verify === null
        ? await createComparer(clusters, signal, options)
        : createVerifier(verify, swept.setting, timeout);
    await withJobs(sweep, work, [...jobs, new SweepJob({ clusters, swept, options, judge, noteRun })]);
  }, signal);
}

/** This comes before the texts are cut and folded, because a part of a URL no longer shows where its password is. */
function hideInReport(
  report: SweepReport,
  hide: (text: string) => string,
  again: SweepReport['again'],
): SweepReport {
  const copy = <T>(value: T): T => hideInJson(value, hide);
  const targets = new Map(report.runs.map(({ target }) => [target, copy(target)]));
  const runs = report.runs.map((run) => ({ ...copy(run), target: targets.get(run.target)! }));
  return Object.assign(copy(report), { runs, doubts: new Set(Array.from(report.doubts, hide)), again });
}
