import { basename, resolve } from 'node:path';
import {
  exitCodeOf,
  hasErrorCode,
  summarizeError,
  toReplabError,
  type ReplabError,
} from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { formatDuration, waitable } from '../../../lib/duration.ts';
import { fold } from '../../../lib/fold.ts';
import { capitalize } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { isNamed } from '../../commands/clusters/check-option.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import { plain, type Style } from '../../../lib/style.ts';
import {
  awaitUserProgram,
  isSignalExit,
  startUserProgram,
} from '../../commands/shared/program/user-program.ts';
import { excerptOutput } from '../program/output.ts';
import type { ProgramOptions, TestedProgram } from '../program/tested-program.ts';
import { ProgramCluster } from '../stores/program-cluster.ts';
import {
  adviseOnLeftUp,
  describeLeftUp,
  listSecondStore,
  titleStore,
  type SecondStore,
} from '../stores/store-names.ts';
import { watchCluster } from '../stores/unreached-store.ts';
import { UserServer } from '../program/user-server.ts';
import { passSignals } from './pass-signals.ts';
import { describeRun } from './summary-text.ts';
import { summarizeRun, type ProgramSummary } from './summary.ts';
import { hasReaderFailed, readerFailure } from '../../../model/commit.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import type { AcceptedResults } from '../accepted/accepted.ts';
import { acceptReads, openAcceptedReads, type ReviewedReads } from './accept-reads.ts';
import { describeAcceptedFile, describeReads } from './read-report-text.ts';
import { judgeReadReport, type ReadVerdict } from './read-verdict.ts';
import { findFailedChecks, type FailedCheck } from './run-checks.ts';
import { watchProgramCalls } from '../../../cluster/state/program-calls.ts';
import {
  decideReadCheck,
  explainUncheckedReads,
  startCheck,
  type CheckedCluster,
  type CheckOptions,
  type ReadCheckState,
} from './start-check.ts';

export type RunOptions = ProgramOptions & CheckOptions & { readonly 'leave-up': boolean };

export interface StartedRun {
  readonly context: Context;
  readonly program: TestedProgram;
  readonly options: RunOptions;
  readonly started: ProgramCluster;
}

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
  readonly readCheck: ReadCheckState;
  /** Null unless `readCheck` is on. */
  readonly known: AcceptedResults | null;
}

interface Review {
  readonly summary: ProgramSummary | null;
  /** Only with `--with`. */
  readonly second?: SecondStore & { readonly summary: ProgramSummary | null };
  /** Only if reads were checked. Null if the cluster could not give it. */
  readonly staleReads?: ReviewedReads | null;
  /** Null unless reads were checked. */
  readonly readVerdict: ReadVerdict | null;
  /** The checks that would suit this program, but have not run, each with its reason. */
  readonly notTried: readonly string[];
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

type Findings = Pick<
  Review,
  'summary' | 'second' | 'staleReads' | 'readVerdict' | 'notTried' | 'failedChecks'
>;

type Summaries = Pick<Review, 'summary' | 'second'>;

/** Success, and a command that the shell cannot execute or find. */
const exitsWithoutDenial = [0, 126, 127];

/** `predicted` is the cluster that the options describe; null if only the start can tell. */
export async function runOnNewCluster(
  context: Context,
  program: TestedProgram,
  options: RunOptions,
  predicted: CheckedCluster | null,
): Promise<DocumentResult> {
  const openKnown = (): Promise<AcceptedResults> => openAcceptedReads(context, program, options);
  // A start takes seconds, so mistakes in the options and in the accepted results are refused before it.
  const opened = predicted && decideReadCheck(predicted, options) === 'on' ? await openKnown() : null;
  const started = await ProgramCluster.start(context, 'run', program, options, { name: program.clusterName });
  const run = { context, program, options, started };
  try {
    const readCheck = await started.use((main) => startCheck(context, main, options));
    const known = readCheck === 'on' ? (opened ?? (await openKnown())) : null;
    const watched = await runUntilEnd(run);
    const { ended } = watched;
    context.logLine(program.clusterName);
    const mayBeDenied = !exitsWithoutDenial.includes(ended.exit) && !isSignalExit(ended.exit);
    if (mayBeDenied || ended.server?.crash) program.guard.explainClosedPorts();

    const review = await reviewRun(run, { ...watched, readCheck, known });
    return await concludeRun(run, ended, review);
  } finally {
    await started.end();
  }
}

async function concludeRun(
  { program, options, started }: StartedRun,
  ended: Ended,
  review: Review,
): Promise<DocumentResult> {
  const { unwritten, pages: _, failedChecks, readVerdict, ...fields } = review;
  const isUnconnected =
    review.summary !== null && failedChecks.some(({ check }) => check === 'unused-cluster');
  if (isUnconnected) program.guard.explainClosedPorts();

  const checked = findFailure(review)?.exit ?? exitCodes.ok;
  const exit = unwritten === null || checked === exitCodes.violated ? checked : exitCodeOf(unwritten);
  const leftUp =
    (ended.exit !== 0 || checked === exitCodes.violated) && options['leave-up'] && (await started.release());
  // --quiet must not hide the cause of an exit code, a cluster that is still up, or a check that proved nothing.
  const isNotable =
    ended.timedOut ||
    Boolean(ended.server?.crash) ||
    exit !== exitCodes.ok ||
    leftUp ||
    describeAcceptedFile(review.staleReads?.acceptedFile).length > 0 ||
    readVerdict?.tone === 'caution';
  const json = {
    schema: 'replab.run/1',
    cluster: program.clusterName,
    command: program.command,
    ...ended,
    commandExit: ended.exit,
    ...fields,
    ...(readVerdict && { readVerdict: readVerdict.text }),
    ...(isUnconnected && { isUnconnected }),
    leftUp,
    ...(started.init && { init: started.init }),
  };
  return {
    kind: 'document',
    json,
    text: () => '',
    // The command's own failure keeps its exit code, whatever the checks have found.
    ...(ended.exit !== 0 || exit === exitCodes.ok ? { programExit: ended.exit } : { exit }),
    closing(style, isQuiet) {
      const { text, tone } = judgeEnd(ended);
      const heading = `replab: ${program.command[0]} ${style[tone](text)} after ${formatDuration(ended.tookMs)}, on ${started.title}`;
      if (isQuiet && !isNotable) return ended.exit === 0 ? '' : heading;
      return [heading, ...describeEnd(started, { ...ended, ...review, leftUp }, style)].join('\n');
    },
    ...(leftUp && { next: adviseOnLeftUp(started, ['status', 'env']) }),
  };
}

/** The finding that decides the exit code and the heading of the page, if the command has passed. */
function findFailure(findings: Findings): Pick<FailedCheck, 'exit' | 'text'> | undefined {
  // A failed reader of the proxy may have hidden a commit, or caused any other finding.
  if (hasSpoiledTrap(findings) || hasReaderFailed(findings.staleReads?.unread ?? []))
    return { exit: exitCodes.inconclusive, text: `not decided: ${readerFailure}` };
  const results = [...(findings.readVerdict ? [findings.readVerdict] : []), ...findings.failedChecks];
  return (
    results.find(({ exit }) => exit === exitCodes.violated) ??
    results.find(({ exit }) => exit === exitCodes.inconclusive)
  );
}

function hasSpoiledTrap({ summary, second }: Summaries): boolean {
  return summary?.isUndecided === true || second?.summary?.isUndecided === true;
}

async function runUntilEnd(run: StartedRun): Promise<WatchedRun> {
  const { context, program, options, started } = run;
  const [variables, before, dir] = await started.useAll(async (clusters) => {
    const main = clusters[0]!;
    return [
      await started.buildEnv(main),
      await Promise.all(clusters.map((cluster) => cluster.recentSnapshot())),
      main.dir,
    ] as const;
  }, context.signal);
  const endWatch = watchProgramCalls(dir);
  const watch = (ended: Ended): WatchedRun => ({ ended, before, hasCalledReplab: endWatch() });
  if (options.serve === null) return watch(await runInTerminal(run, variables));
  const server = new UserServer(options, { variables, dir, signal: context.signal });
  try {
    context.progress(server.describeWait());
    await started.useAll(
      async (clusters) => server.require(context, program.guard, await awaitAll(clusters.map(watchCluster))),
      context.signal,
    );
    const ended = await runInTerminal(run, variables);
    return watch({ ...ended, server: { crash: await server.findCrash(), output: server.output.read() } });
  } finally {
    await server.close();
  }
}

async function runInTerminal(
  { context, program, options: { timeout } }: StartedRun,
  variables: Variables,
): Promise<Ended> {
  context.progress('');
  context.signal.throwIfAborted();
  const beganMs = performance.now();
  const late = timeout === null ? new AbortController().signal : AbortSignal.timeout(waitable(timeout));
  const running = startUserProgram(program.argv, variables, 'inherit');
  const keepSignals = passSignals(context, running.signal);
  try {
    const exit = await awaitUserProgram(running, AbortSignal.any([context.signal, late]));
    context.signal.throwIfAborted();
    const tookMs = Math.round(performance.now() - beganMs);
    return { exit: late.aborted ? exitCodes.timeout : exit, tookMs, timedOut: late.aborted };
  } finally {
    await running.end();
    keepSignals();
  }
}

/** A part that fails must not hide the exit code of the program, which may even have taken its cluster down. */
async function reviewRun(
  run: StartedRun,
  { before, readCheck, known, ended, hasCalledReplab }: ReviewedRun,
): Promise<Review> {
  const { context, program, options, started } = run;
  const { exit, timedOut } = ended;
  const problems: string[] = [];
  const addProblem = (what: string, thrown: unknown): ReplabError => {
    context.signal.throwIfAborted();
    const error = toReplabError(thrown);
    problems.push(
      `${what} ${hasErrorCode(error, 'no-such-cluster') ? 'Another command took the cluster down.' : summarizeError(error)}`,
    );
    return error;
  };
  const summaries = await summarizeStores(run, before, addProblem);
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
        options.accept && !timedOut && !isSignalExit(exit) && !hasReaderFailed(reads.unread),
      );
    } catch (error) {
      unwritten = addProblem(`replab did not write ${accepted.path}.`, error);
      return acceptReads(reads, accepted, exit === 0, false);
    }
  };
  const staleReads = known === null ? undefined : await stopCheck(known);
  const ofStores = [summaries.summary, ...(summaries.second ? [summaries.second.summary] : [])];
  const passed = { summaries: ofStores, hasCalledReplab, crash: ended.server?.crash ?? null };
  const usesReplicas = (summaries.summary?.connections.openedToReplicas ?? 0) > 0;
  const unchecked = usesReplicas ? explainUncheckedReads(readCheck) : null;
  const found: Findings = {
    ...summaries,
    ...(staleReads !== undefined && { staleReads }),
    readVerdict:
      staleReads === undefined ? null : judgeReadReport(staleReads, isNamed(options, 'stale-reads')),
    notTried: unchecked === null ? [] : [unchecked],
    failedChecks: exit === 0 ? findFailedChecks(program.stores, options, passed) : [],
  };
  if (hasSpoiledTrap(found)) problems.push(`The run is not decided, because ${readerFailure}.`);
  problems.push(...found.failedChecks.map(({ sentence }) => sentence));

  const pages: string[] = [];
  for (const file of options.report) {
    try {
      const lines = [...describeFindings(found, plain, true), ...problems];
      await started.writePage(file, {
        title: `${basename(program.command[0]!)} on ${started.title}`,
        verdict: judgeForPage(ended, found),
        ...(lines.length > 0 && { summary: lines.join('\n') }),
      });
      pages.push(resolve(file));
    } catch (error) {
      unwritten = addProblem(`replab did not write ${file}.`, error);
    }
  }
  return { ...found, problems, report: pages.at(-1) ?? null, pages, unwritten };
}

async function summarizeStores(
  { program, started }: StartedRun,
  before: readonly Snapshot[],
  addProblem: (what: string, thrown: unknown) => void,
): Promise<Summaries> {
  const summarize = (storeIndex: number, where: string): Promise<ProgramSummary | null> =>
    started
      .use((cluster) => summarizeRun(cluster, before[storeIndex]!), storeIndex)
      .catch((error: unknown) => {
        addProblem(`replab cannot say what the program went through${where}.`, error);
        return null;
      });
  const summary = await summarize(0, '');
  const { second } = listSecondStore(program.stores, started);
  if (second === undefined) return { summary };
  return { summary, second: { ...second, summary: await summarize(1, ` on ${titleStore(second.store)}`) } };
}

function judgeForPage(ended: Ended, findings: Findings): PageRun['verdict'] {
  const end = judgeEnd(ended);
  const failure = findFailure(findings);
  const text = (failure ?? findings.readVerdict)?.text;
  if (text === undefined) return end;
  if (ended.exit !== 0) return { ...end, text: `${end.text}; ${text}` };
  if (failure?.exit === exitCodes.violated) return { text, tone: 'bad' };
  return { text, tone: failure === undefined && findings.readVerdict?.tone === 'good' ? 'good' : 'warn' };
}

function describeFindings(
  { summary, second, staleReads, readVerdict, notTried }: Findings,
  style: Style,
  isForPage = false,
): readonly string[] {
  return [
    ...(summary === null ? [] : [describeRun(summary, style, isForPage)]),
    ...notTried.map((line) => style.dim(`  not tried    ${line}`)),
    ...(second?.summary
      ? [
          `${titleStore(second.store)}:`,
          describeRun(second.summary, style, isForPage, 'REDIS_URL or REDIS_REPLICA_URL'),
        ]
      : []),
    ...(readVerdict ? [`replab: ${style[readVerdict.tone](readVerdict.text)}`] : []),
    ...(staleReads ? describeReads(staleReads, summary?.faults.length !== 0, style) : []),
  ];
}

function judgeEnd({ timedOut, exit }: Ended): { readonly text: string; readonly tone: 'good' | 'bad' } {
  return {
    text: timedOut ? 'reached --timeout' : `ended with exit ${exit}`,
    tone: exit === 0 ? 'good' : 'bad',
  };
}

function describeServer(
  { exit, server, summary, failedChecks }: Ended & Findings,
  style: Style,
): readonly string[] {
  if (server === undefined || (exit === 0 && server.crash === null)) return [];
  const lines = excerptOutput(server, 10);
  const hasOwnSentence = failedChecks.some(({ check }) => check === 'server-crash');
  const isUnconnected = server.crash !== null && summary !== null && countOpened(summary.connections) === 0;
  return [
    ...(isUnconnected
      ? [style.caution('The server made no connection to the cluster. Map its variables with `env`.')]
      : []),
    ...(server.crash === null || hasOwnSentence ? [] : [style.caution(`${capitalize(server.crash)}.`)]),
    ...(lines.length === 0 ? [] : ['The server printed:', ...lines.map((line) => style.dim(line))]),
  ];
}

function describeEnd(
  started: ProgramCluster,
  run: Ended & Review & { readonly leftUp: boolean },
  style: Style,
): readonly string[] {
  return [
    ...describeFindings(run, style),
    ...describeServer(run, style),
    ...run.problems.flatMap((problem) => fold(problem, 80)).map((line) => style.caution(line)),
    ...run.pages.map((page) => `The page of the run is ${page}.`),
    ...(run.leftUp ? [style.caution(`${describeLeftUp(started)}.`)] : []),
  ];
}
