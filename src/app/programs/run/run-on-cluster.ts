import { basename, resolve } from 'node:path';
import {
  exitCodeOf,
  hasErrorCode,
  summarizeError,
  toReplabError,
  type ReplabError,
} from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { formatDuration, waitable } from '../../../lib/duration.ts';
import { fold } from '../../../lib/fold.ts';
import { capitalize } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import type { PageRun } from '../../page/page-data.ts';
import { plain, type Style } from '../../../lib/style.ts';
import { awaitUserProgram, isSignalExit, startUserProgram } from '../user-program.ts';
import { excerptOutput } from '../output.ts';
import { adviseOnLeftUp, describeLeftUp, listSecondStore, titleStore, type SecondStore } from '../stores.ts';
import { watchCluster } from '../unreached-store.ts';
import { UserServer } from '../user-server.ts';
import { passSignals } from './pass-signals.ts';
import { describeRun } from './summary-text.ts';
import { summarizeRun, type ProgramSummary } from './summary.ts';
import { hasReaderFailed, readerFailure } from '../../../model/commit.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import type { AcceptedResults, AcceptOptions } from '../accepted.ts';
import { acceptReads, openAcceptedReads, type ReviewedReads } from './accept-reads.ts';
import type { ProgramCluster, ProgramHost, HostedOptions, ProgramResult } from '../host.ts';
import { describeAcceptedFile, describeReads } from './read-report-text.ts';
import { judgeReadReport } from './read-verdict.ts';
import { findFailedChecks, type FailedCheck } from './run-checks.ts';
import { watchProgramCalls } from '../../../cluster/state/program-calls.ts';
import { startCheck, type CheckOptions } from './start-check.ts';

type RunValues = HostedOptions & CheckOptions & AcceptOptions & { readonly 'leave-up': boolean };

interface Ended {
  readonly exit: number;
  readonly tookMs: number;
  readonly timedOut: boolean;
  /** Only with `--serve`. `crash` is null if the server was still up when the command ended. */
  readonly server?: { readonly crash: string | null; readonly output: string };
}

interface WatchedRun {
  readonly ended: Ended;
  /** A snapshot of each store from just before the program began. */
  readonly before: readonly Snapshot[];
  readonly hasCalledReplab: boolean;
}

interface ReviewedRun extends WatchedRun {
  readonly known: AcceptedResults | null;
}

interface Review {
  readonly summary: ProgramSummary | null;
  /** Only with `--with`. */
  readonly second?: SecondStore & { readonly summary: ProgramSummary | null };
  /** Only with `--check stale-reads`. Null if the cluster could not give it. */
  readonly staleReads?: ReviewedReads | null;
  /** Empty if the command has failed. Stale reads are not among them. */
  readonly failedChecks: readonly FailedCheck[];
  /** The last of `pages`, which are the files of `--report` that were written. */
  readonly report: string | null;
  readonly pages: readonly string[];
  /** Sentences about the parts that are missing, and those of `failedChecks`. */
  readonly problems: readonly string[];
  /** The error of `--report` or `--accept`. */
  readonly unwritten: ReplabError | null;
}

type Findings = Pick<Review, 'summary' | 'second' | 'staleReads'>;

/** Success, and a command that the shell cannot execute or find. */
const exitsWithoutDenial = [0, 126, 127];

export async function runOnNewCluster(host: ProgramHost, options: RunValues): Promise<ProgramResult> {
  const { cluster, command } = host;
  const known = host.isChecked('stale-reads') ? await openAcceptedReads(host, command, options) : null;
  const started = await host.start(cluster);
  try {
    const watched = await runUntilEnd(host, started, options);
    const { ended } = watched;
    host.logLine(cluster);
    if (!exitsWithoutDenial.includes(ended.exit) || ended.server?.crash) host.explainClosedPorts();
    const heading = {
      title: `${basename(command[0]!)} on ${started.title}`,
      verdict: judgeEnd(ended),
    };
    const { unwritten, pages, failedChecks, ...review } = await reviewRun(
      host,
      started,
      { ...watched, known },
      options,
      heading,
    );
    const isUnconnected =
      review.summary !== null && failedChecks.some(({ check }) => check === 'unused-cluster');
    if (isUnconnected) host.explainClosedPorts();

    const verdict = review.staleReads === undefined ? null : judgeReadReport(review.staleReads);
    const isUndecided = isSpoiled(review);
    const exits = [verdict?.exit, ...failedChecks.map((one) => one.exit)];
    const checked = isUndecided
      ? exitCodes.inconclusive
      : ([exitCodes.violated, exitCodes.inconclusive].find((code) => exits.includes(code)) ?? exitCodes.ok);
    const exit = chooseExit(ended, checked, isUndecided, unwritten);
    const leftUp =
      (ended.exit !== 0 || checked === exitCodes.violated) &&
      options['leave-up'] &&
      (await started.release());
    const json = {
      schema: 'replab.run/1',
      cluster,
      command,
      ...ended,
      commandExit: ended.exit,
      ...review,
      ...(isUnconnected && { isUnconnected }),
      leftUp,
      ...(started.init && { init: started.init }),
    };
    return {
      kind: 'document',
      json,
      text: () => '',
      ...(exit === null ? { programExit: ended.exit } : { exit }),
      // --quiet must not hide the cause of an exit code, a cluster that is still up, or a check that proved nothing.
      closing: (style, isQuiet) =>
        isQuiet &&
        !ended.timedOut &&
        !ended.server?.crash &&
        unwritten === null &&
        exit === null &&
        !leftUp &&
        describeAcceptedFile(review.staleReads?.acceptedFile).length === 0 &&
        verdict?.tone !== 'caution'
          ? ''
          : describeEnd(started, { ...json, pages }, style),
      ...(leftUp && { next: adviseOnLeftUp(started, ['status', 'env']) }),
    };
  } finally {
    await started.end();
  }
}

/** A reader of the proxy has failed under a trap or a check. That may have hidden a commit, or made the program fail. */
function isSpoiled(findings: Findings): boolean {
  return hasSpoiledTrap(findings) || hasReaderFailed(findings.staleReads?.unread ?? []);
}

function hasSpoiledTrap({ summary, second }: Findings): boolean {
  return summary?.isUndecided === true || second?.summary?.isUndecided === true;
}

/** Null: that of the command. A timeout or a signal says more than a finding, because the run is not complete. */
function chooseExit(
  { exit, timedOut }: Ended,
  checked: ExitCode,
  isUndecided: boolean,
  unwritten: ReplabError | null,
): ExitCode | null {
  if ((checked === exitCodes.violated || isUndecided) && !timedOut && !isSignalExit(exit)) return checked;
  if (exit !== 0) return null;
  if (unwritten !== null) return exitCodeOf(unwritten);
  return checked === exitCodes.ok ? null : checked;
}

async function runUntilEnd(
  host: ProgramHost,
  started: ProgramCluster,
  options: RunValues,
): Promise<WatchedRun> {
  const [variables, before, dir] = await started.useAll(async (clusters) => {
    const main = clusters[0]!;
    if (host.isChecked('stale-reads')) await startCheck(main, options);
    return [
      await started.buildEnv(main),
      await Promise.all(clusters.map((cluster) => cluster.recentSnapshot())),
      main.dir,
    ] as const;
  }, host.signal);
  const endWatch = watchProgramCalls(dir);
  const watch = (ended: Ended): WatchedRun => ({ ended, before, hasCalledReplab: endWatch() });
  if (options.serve === null) return watch(await runInTerminal(host, variables, options));
  const server = new UserServer(options, { variables, dir, signal: host.signal });
  try {
    host.progress(server.describeWait());
    await started.useAll(
      async (clusters) => server.require(host, await awaitAll(clusters.map(watchCluster))),
      host.signal,
    );
    const ended = await runInTerminal(host, variables, options);
    return watch({ ...ended, server: { crash: await server.findCrash(), output: server.output.read() } });
  } finally {
    await server.close();
  }
}

async function runInTerminal(
  host: ProgramHost,
  variables: Variables,
  { timeout }: RunValues,
): Promise<Ended> {
  host.progress('');
  host.signal.throwIfAborted();
  const beganMs = performance.now();
  const late = timeout === null ? new AbortController().signal : AbortSignal.timeout(waitable(timeout));
  const program = startUserProgram(host.argv, variables, 'inherit');
  const keepSignals = passSignals(host, program.signal);
  try {
    const exit = await awaitUserProgram(program, AbortSignal.any([host.signal, late]));
    host.signal.throwIfAborted();
    const tookMs = Math.round(performance.now() - beganMs);
    return { exit: late.aborted ? exitCodes.timeout : exit, tookMs, timedOut: late.aborted };
  } finally {
    await program.end();
    keepSignals();
  }
}

/** A part that fails must not hide the exit code of the program, which may even have taken its cluster down. */
async function reviewRun(
  host: ProgramHost,
  started: ProgramCluster,
  { before, known, ended, hasCalledReplab }: ReviewedRun,
  { report: files, accept }: RunValues,
  heading: Pick<PageRun, 'title' | 'verdict'>,
): Promise<Review> {
  const { exit, timedOut } = ended;
  const problems: string[] = [];
  const addProblem = (what: string, thrown: unknown): ReplabError => {
    host.signal.throwIfAborted();
    const error = toReplabError(thrown);
    problems.push(
      `${what} ${hasErrorCode(error, 'no-such-cluster') ? 'Another command took the cluster down.' : summarizeError(error)}`,
    );
    return error;
  };
  const summaries = await summarizeStores(host, started, before, addProblem);
  let unwritten: ReplabError | null = null;
  const stopCheck = async (accepted: AcceptedResults): Promise<ReviewedReads | null> => {
    const reads = await started
      .use(async (cluster) => hideInJson(await cluster.request('reads-stop', {}), started.hidePasswords))
      .catch((error: unknown) => void addProblem('replab cannot say which reads were stale.', error));
    if (reads === undefined) return null;
    try {
      return acceptReads(
        reads,
        accepted,
        exit === 0,
        accept && !timedOut && !isSignalExit(exit) && !hasReaderFailed(reads.unread),
      );
    } catch (error) {
      unwritten = addProblem(`replab did not write ${accepted.path}.`, error);
      return acceptReads(reads, accepted, exit === 0, false);
    }
  };
  const found = { ...summaries, problems, ...(known !== null && { staleReads: await stopCheck(known) }) };
  const ofStores = [found.summary, ...(found.second ? [found.second.summary] : [])];
  const failedChecks = exit === 0 ? findFailedChecks(host, { summaries: ofStores, hasCalledReplab }) : [];
  problems.push(...failedChecks.map(({ sentence }) => sentence));

  const pages: string[] = [];
  for (const file of files) {
    try {
      const lines = describeFindings(found, plain, true);
      await started.writePage(file, {
        ...heading,
        ...(found.staleReads !== undefined && {
          verdict: addReadVerdict(heading.verdict!, found.staleReads),
        }),
        ...((isSpoiled(found) || failedChecks.length > 0) && {
          verdict: { text: 'not decided', tone: 'warn' },
        }),
        ...(lines.length > 0 && { summary: lines.join('\n') }),
      });
      pages.push(resolve(file));
    } catch (error) {
      unwritten = addProblem(`replab did not write ${file}.`, error);
    }
  }
  return { ...found, failedChecks, report: pages.at(-1) ?? null, pages, unwritten };
}

async function summarizeStores(
  host: ProgramHost,
  started: ProgramCluster,
  before: readonly Snapshot[],
  addProblem: (what: string, thrown: unknown) => void,
): Promise<Findings> {
  const summarize = (storeIndex: number, where: string): Promise<ProgramSummary | null> =>
    started
      .use((cluster) => summarizeRun(cluster, before[storeIndex]!, started.findDrops), storeIndex)
      .catch((error: unknown) => {
        addProblem(`replab cannot say what the program went through${where}.`, error);
        return null;
      });
  const summary = await summarize(0, '');
  const { second } = listSecondStore(host, started);
  if (second === undefined) return { summary };
  return { summary, second: { ...second, summary: await summarize(1, ` on ${titleStore(second.store)}`) } };
}

function addReadVerdict(
  end: NonNullable<PageRun['verdict']>,
  reads: ReviewedReads | null,
): PageRun['verdict'] {
  const { text, tone } = judgeReadReport(reads);
  return {
    text: end.tone === 'good' ? text : `${end.text}; ${text}`,
    tone: end.tone === 'bad' ? 'bad' : tone === 'caution' ? 'warn' : tone,
  };
}

function describeFindings(
  { summary, second, staleReads }: Findings,
  style: Style,
  isForPage = false,
): readonly string[] {
  return [
    ...(summary === null ? [] : [describeRun(summary, style, isForPage)]),
    ...(second?.summary
      ? [
          `${titleStore(second.store)}:`,
          describeRun(second.summary, style, isForPage, 'REDIS_URL or REDIS_REPLICA_URL'),
        ]
      : []),
    // The page has the verdict in its heading.
    ...(staleReads === undefined
      ? []
      : describeReads(staleReads, summary?.faults.length !== 0, style).slice(isForPage ? 1 : 0)),
  ];
}

function judgeEnd({ timedOut, exit }: Ended): { readonly text: string; readonly tone: 'good' | 'bad' } {
  return {
    text: timedOut ? 'reached --timeout' : `ended with exit ${exit}`,
    tone: exit === 0 ? 'good' : 'bad',
  };
}

function describeServer(
  { exit, server, summary }: Ended & Pick<Review, 'summary'>,
  style: Style,
): readonly string[] {
  if (server === undefined || (exit === 0 && server.crash === null)) return [];
  const lines = excerptOutput(server, 10);
  const isUnconnected = server.crash !== null && summary !== null && countOpened(summary.connections) === 0;
  return [
    ...(isUnconnected
      ? [style.caution('The server made no connection to the cluster. Map its variables with `env`.')]
      : []),
    ...(server.crash === null ? [] : [style.caution(`${capitalize(server.crash)}.`)]),
    ...(lines.length === 0 ? [] : ['The server printed:', ...lines.map((line) => style.dim(line))]),
  ];
}

function describeEnd(
  started: ProgramCluster,
  run: Ended &
    Omit<Review, 'unwritten' | 'failedChecks'> & {
      readonly command: readonly string[];
      readonly leftUp: boolean;
    },
  style: Style,
): string {
  const { text, tone } = judgeEnd(run);
  return [
    `replab: ${run.command[0]} ${style[tone](text)} after ${formatDuration(run.tookMs)}, on ${started.title}`,
    ...describeFindings(run, style),
    ...(hasSpoiledTrap(run) ? [style.caution(`The run is not decided, because ${readerFailure}.`)] : []),
    ...describeServer(run, style),
    ...run.problems.flatMap((problem) => fold(problem, 80)).map((line) => style.caution(line)),
    ...run.pages.map((page) => `The page of the run is ${page}.`),
    ...(run.leftUp ? [style.caution(`${describeLeftUp(started)}.`)] : []),
  ].join('\n');
}
