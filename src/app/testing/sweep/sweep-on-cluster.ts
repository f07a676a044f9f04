/**
 * Runs a sweep: a test of a program's retries and idempotency, which breaks the connection at each of its commits in turn.
 *
 * The user's program first runs twice without faults (the clean runs). Then it runs again for each target: one commit, and
 * a trap that drops either the commit's request or its reply. After each run, the data are compared with those of the
 * clean runs, or checked by the user's `--verify` command. Example: a program retries an INSERT after a connection error.
 *
 *     written twice    commit 1 of 2, lose-reply: INSERT INTO charges VALUES …
 *                      charges has 2 rows; the clean run left 1
 */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import { hasReaderFailed } from '../../../model/commit.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { isNamed } from '../../commands/clusters/check-option.ts';
import type { AcceptedResults } from '../accepted/accepted.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import { Series } from '../series/series.ts';
import { ProgramCluster } from '../stores/program-cluster.ts';
import { adviseOnLeftUp, describeLeftUp, listSecondStore, prefixStore } from '../stores/store-names.ts';
import { openSweepAccepted, SweepAcceptor } from './acceptance.ts';
import { formatAgain, nameProgram } from '../series/again-line.ts';
import { SweepJob } from './job.ts';
import { createComparer, createVerifier } from './judges.ts';
import type { SweepOptions } from './options.ts';
import type { Target } from './plan.ts';
import {
  addRunDoubts,
  concludeSweep,
  createSweepResult,
  findCleanFailure,
  isNewFinding,
  type SweepResult,
  type TrappedRun,
} from './result.ts';
import type { WatchedRun } from './runner.ts';
import { gradeSplit } from './split-check.ts';
import { listSweepFields } from './sweep-json.ts';
import { formatSweepJunit } from './sweep-junit.ts';
import { buildSweepPage } from './sweep-page.ts';
import { describeSweep, type SweepReport } from './sweep-text.ts';
import { Sweeper } from './sweeper.ts';
import { SweptProgram } from './swept-program.ts';

interface StartedSweep {
  readonly context: Context;
  readonly program: TestedProgram;
  readonly options: SweepOptions;
  readonly series: Series;
  /** By the index of their job. */
  readonly programs: ReadonlyMap<number, SweptProgram>;
  readonly result: SweepResult;
}

/**
 * Starts the clusters, lets `Sweeper` make the runs, and builds the report.
 *
 * - The `series` owns the temporary clusters, one for each parallel job. A store is a database; `--with` adds a second.
 * - A finding is a bug, such as a row that was written twice (exit code 1). A doubt makes the result inconclusive (exit code 2).
 * - The `acceptor` knows the results that the user has recorded with `--accept`. These do not fail the sweep.
 * - A slow trap delays the request or the reply until the program times out.
 * - A split is a random value that two places share after a clean run, such as a token, but that differs after a retry.
 */
export async function sweepOnNewCluster(
  context: Context,
  program: TestedProgram,
  options: SweepOptions,
): Promise<DocumentResult> {
  const result = createSweepResult();
  const series = new Series({
    context,
    program,
    name: 'sweep',
    options,
    result,
    startStores: (request) => ProgramCluster.start(context, 'sweep', program, options, request),
  });
  const accepted = await openSweepAccepted(context, program, options);
  const programs = new Map<number, SweptProgram>();
  try {
    // Each job gets its own instance of the program, with the addresses of its cluster in `variables`.
    await series.start(async (jobIndex, clusters, variables) => {
      const setting = series.buildSetting(jobIndex, clusters[0]!.dir, variables);
      const swept = new SweptProgram(context, program, options, setting);
      programs.set(jobIndex, swept);
      await swept.startKeptServer(clusters);
    });
    return await sweepAndReport({ context, program, options, series, programs, result }, accepted);
  } finally {
    await awaitAll(Array.from(programs.values(), (swept) => swept.close()));
    await series.end();
  }
}

async function sweepAndReport(sweep: StartedSweep, accepted: AcceptedResults): Promise<DocumentResult> {
  const { context, program, options, series, result } = sweep;
  const { seed, strict } = options;
  const acceptor = new SweepAcceptor(accepted, series.hidePasswords);

  result.warnings.push(...warnOfIdleOptions(options, isNamed(options, 'split-values')));

  // Make all runs. The sweeper adds them to `result`.
  const grade = (run: TrappedRun): TrappedRun => acceptor.mark(gradeSplit(run));
  const runSweeper = (jobs: readonly SweepJob[]): Promise<void> =>
    new Sweeper({ jobs, stores: program.stores, options, progress: context.progress, grade }, result).sweep();
  const beganMs = performance.now();
  await series.run(() => withJobs(sweep, runSweeper));
  const tookMs = Math.round(performance.now() - beganMs);
  if (result.evidenceAt !== null && result.runs.length === 0) program.guard.explainClosedPorts();

  // The report is about the cluster of the first new finding or failed clean run, or else the first one.
  const main = series.clusters.find(({ name }) => name === result.evidenceAt) ?? series.clusters[0]!;

  // `--accept` saves the results only if each target has run, and no bug of the proxy has spoiled them.
  let acceptance = acceptor.review(result, options, program.stores, context);
  const triedTargets = new Set([...result.runs, ...result.untriedTimeouts].map(({ target }) => target));
  const isComplete = triedTargets.size === result.plan?.targets.length && !result.isSpoiled;
  await series.accept(isComplete, () => (acceptance = acceptor.save(result, acceptance)));

  addRunDoubts(result, strict);
  const again: SweepReport['again'] = (target) => formatTrapAgain(sweep, target);
  const title = `${nameProgram(program.command.map(series.hidePasswords))} on ${main.title}`;
  // The report shares the list of warnings with `result`, so it also gets those about files that cannot be written.
  const report: SweepReport = {
    ...result,
    title,
    seed,
    strict,
    holdMs: options.hold,
    tookMs,
    acceptance,
    again,
  };
  return await publishSweep(sweep, report, main);
}

/** `--verify` replaces the comparison of the data, so the options of that comparison do nothing. */
function warnOfIdleOptions({ verify, ignore, cache }: SweepOptions, namesSplits: boolean): readonly string[] {
  if (verify === null) return [];
  const idle: string[] = [];
  if (ignore.length > 0) idle.push('--ignore');
  if (cache.length > 0) idle.push('--cache');
  if (namesSplits) idle.push('--check split-values');
  return idle.map((option) => `${option} has no effect, because --verify judges the data.`);
}

/** Writes the files of `--junit` and `--report`, and returns the command's JSON, text and exit code. */
async function publishSweep(
  sweep: StartedSweep,
  report: SweepReport,
  main: ProgramCluster,
): Promise<DocumentResult> {
  const { context, program, options, series, result } = sweep;
  const hide = (text: string): string => program.hideSecrets(series.hidePasswords(text));
  context.logLine(main.name);
  const forFiles = hideInReport(report, hide, (target) =>
    program.hideSecrets(formatTrapAgain(sweep, target, series.hidePasswords)),
  );
  const pages = await series.writeFiles(
    main,
    () => formatSweepJunit(forFiles),
    () => buildSweepPage(forFiles),
  );

  // With `--leave-up`, a cluster that shows a failure is released: it outlives the sweep, for the user to inspect.
  const hasEvidence = result.runs.some(isNewFinding) || findCleanFailure(result) !== undefined;
  const leftUp = options['leave-up'] && hasEvidence && (await main.release());
  if (leftUp) report.warnings.push(`${describeLeftUp(main)}, with the data of the last run.`);

  const json = {
    schema: 'replab.sweep/1',
    cluster: main.name,
    ...listSecondStore(program.stores, main),
    command: program.command,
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

/** The command line that repeats the run of one target, such as `replab sweep --only 1:lose-reply …`. */
function formatTrapAgain(
  { context, program, result }: StartedSweep,
  { store, storeIndex, number, trap }: Target,
  hide?: (word: string) => string,
): string {
  // The selector names the store only if it is the second one.
  const select = (nth: number): readonly string[] => [
    prefixStore(storeIndex === 0 ? undefined : store, `${nth}:${trap.effect}`),
  ];

  // If the order of the commits varies between runs, a number does not identify one, so its statement is matched too.
  const chosen =
    result.orderVaries && trap.match !== null
      ? { only: select(trap.nth), match: [trap.match] }
      : { only: select(number) };
  return formatAgain(context, program.command, 'sweep', chosen, hide);
}

/**
 * Opens all jobs, and then runs `work`. A job's connections stay open only during the callback of `useAll`, so the calls nest:
 * with two jobs, this is `first.useAll(() => second.useAll(() => work(jobs)))`. `opened` has the jobs of the outer calls.
 */
function withJobs(
  sweep: StartedSweep,
  work: (jobs: readonly SweepJob[]) => Promise<void>,
  opened: readonly SweepJob[] = [],
): Promise<void> {
  const { series } = sweep;
  const jobIndex = opened.length;
  if (jobIndex === series.clusters.length) return work(opened);

  return series.clusters[jobIndex]!.useAll(async (clusters) => {
    const job = await openJob(sweep, jobIndex, clusters);
    await withJobs(sweep, work, [...opened, job]);
  }, series.signal);
}

/** `clusters` has a connection to each store of the job. */
async function openJob(
  { options, series, programs, result }: StartedSweep,
  jobIndex: number,
  clusters: readonly ClusterConnection[],
): Promise<SweepJob> {
  const swept = programs.get(jobIndex)!;
  await swept.prepareRun(clusters);

  const { verify, timeout } = options;
  const judge =
    verify === null
      ? await createComparer(clusters, series.signal, options)
      : createVerifier(verify, swept.setting, timeout);

  // `unread` lists the traffic that the proxy could not parse, such as TLS.
  const noteRun = ({ unread, program }: WatchedRun): void => {
    result.programRuns.count += 1;
    result.programRuns.tookMs += program.tookMs;
    result.isSpoiled ||= hasReaderFailed(unread);
    for (const { reason } of unread) result.doubts.add(`replab may have missed commits, because ${reason}.`);
  };
  return new SweepJob({ clusters, swept, options, judge, noteRun });
}

/** A copy without passwords. They are hidden before texts are truncated or wrapped, as a part of a URL is not recognized. */
function hideInReport(
  report: SweepReport,
  hide: (text: string) => string,
  again: SweepReport['again'],
): SweepReport {
  const copy = <T>(value: T): T => hideInJson(value, hide);
  // Runs that share a target must still share it in the copy.
  const targets = new Map(report.runs.map(({ target }) => [target, copy(target)]));
  const runs = report.runs.map((run) => ({ ...copy(run), target: targets.get(run.target)! }));
  return { ...copy(report), runs, doubts: new Set(Array.from(report.doubts, hide)), again };
}
