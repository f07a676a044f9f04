import { randomBytes } from 'node:crypto';
import { basename, resolve } from 'node:path';
import {
  exitCodeOf,
  hasErrorCode,
  summarizeError,
  toReplabError,
  usageError,
  ReplabError,
} from '../../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../../cluster/control/errors/exit-codes.ts';
import { describeLimit } from '../../../../cluster/control/errors/facts.ts';
import { clusterDir } from '../../../../cluster/control/state-dir.ts';
import { advise } from '../../../../lib/advice.ts';
import { formatDuration } from '../../../../lib/duration.ts';
import { count } from '../../../../lib/text.ts';
import type { PageRun } from '../../../page/page-data.ts';
import type { Context, DocumentResult } from '../../command.ts';
import { labNames, ownLabs } from '../../shared/lab-names.ts';
import { withCluster } from '../../shared/with-cluster.ts';
import { plain, type Style } from '../../style.ts';
import { buildProgramEnv } from '../program-env.ts';
import { asksForBaseline, endStarted, startCluster, type StartedCluster } from '../start-cluster.ts';
import type { StartValues } from '../up-options.ts';
import {
  awaitUserProgram,
  refuseProgramInLab,
  requireUserProgram,
  startUserProgram,
} from '../user-program.ts';
import { passSignals } from './pass-signals.ts';
import { describeRun } from './summary-text.ts';
import { summarizeRun, type ProgramSummary } from './summary.ts';
import type { Snapshot } from '../../../../model/snapshot.ts';

interface RunValues extends StartValues {
  readonly 'leave-up': boolean;
  readonly report: string | null;
  readonly timeout: number | null;
}

interface Ended {
  readonly exit: number;
  readonly tookMs: number;
  readonly timedOut: boolean;
}

interface Review {
  readonly summary: ProgramSummary | null;
  readonly report: string | null;
  /** Sentences about the parts that are missing. */
  readonly problems: readonly string[];
  /** The error of `--report`. */
  readonly unwritten: ReplabError | null;
}

export async function runOnNewCluster(
  outer: Context,
  command: readonly string[],
  options: RunValues,
): Promise<DocumentResult> {
  await checkRun(outer, command[0]!, options);
  // REPLAB_CLUSTER names a cluster that exists, such as that of an outer `run`. Only `-c` names the new one.
  const cluster = outer.typedCluster ?? `run-${randomBytes(3).toString('hex')}`;
  const context = { ...outer, cluster };
  const started = await startInTime(context, cluster, options);
  let leftUp = false;
  try {
    const { before, ...ended } = await runUntilEnd(context, command, options);
    context.logLine(cluster);
    const heading = { title: `${basename(command[0]!)} on ${nameNodes(started)}`, verdict: judgeEnd(ended) };
    const { unwritten, ...review } = await reviewRun(context, before, options.report, heading);
    leftUp = ended.exit !== 0 && options['leave-up'] && (await started.release());
    const json = { schema: 'replab.run/1', cluster, command, ...ended, ...review, leftUp };
    return {
      kind: 'document',
      json,
      text: () => '',
      ...(unwritten !== null && ended.exit === 0
        ? { exit: exitCodeOf(unwritten) }
        : { programExit: ended.exit }),
      // --quiet must hide neither the cause of an exit code, nor a cluster that is still up.
      closing: (style, isQuiet) =>
        isQuiet && !ended.timedOut && unwritten === null && !leftUp ? '' : describeEnd(started, json, style),
      ...(leftUp && { next: ['status', 'env', 'down'].map((name) => advise(name, cluster)) }),
    };
  } finally {
    if (leftUp) started.client.close();
    else await endStarted(context, started);
  }
}

/** Finds mistakes before the cluster starts, which takes seconds. */
async function checkRun(context: Context, program: string, options: RunValues): Promise<void> {
  refuseProgramInLab(context, 'run', '`run`');
  if (options.report !== null)
    (await import('../../status/report-file.ts')).requireReportFile('run', options.report, null);
  // The set-up may build the program.
  if (options.setup !== null && program.includes('/')) return;
  try {
    requireUserProgram(program);
  } catch (error) {
    if (labNames(ownLabs()).includes(program))
      throw usageError(
        'run',
        `${program} is a lab, and no program. Did you mean \`replab lab run ${program}\`?`,
      );
    throw error;
  }
}

/** The user's files and set-up can hang too. Without them, a start has its own limits. */
async function startInTime(context: Context, name: string, options: RunValues): Promise<StartedCluster> {
  const { timeout } = options;
  if (timeout === null || !asksForBaseline(options)) return await startCluster(context, name, options, true);
  const late = new AbortController();
  const error = new ReplabError('timeout', { what: 'The set-up', ...describeLimit(timeout) });
  const timer = setTimeout(() => late.abort(error), timeout);
  try {
    return await startCluster(
      { ...context, signal: AbortSignal.any([context.signal, late.signal]) },
      name,
      options,
    );
  } catch (thrown) {
    throw late.signal.aborted ? error : thrown;
  } finally {
    clearTimeout(timer);
  }
}

async function runUntilEnd(
  context: Context,
  command: readonly string[],
  { env, timeout }: RunValues,
): Promise<Ended & { readonly before: Snapshot }> {
  const [variables, before] = await withCluster(
    context,
    async (cluster) =>
      [await buildProgramEnv(context, cluster, env), await cluster.recentSnapshot()] as const,
  );
  context.progress('');
  context.signal.throwIfAborted();
  const beganMs = performance.now();
  const late = timeout === null ? new AbortController().signal : AbortSignal.timeout(timeout);
  const program = startUserProgram(command, variables, 'inherit');
  const keepSignals = passSignals(context, program.signal);
  try {
    const exit = await awaitUserProgram(program, AbortSignal.any([context.signal, late]));
    context.signal.throwIfAborted();
    const tookMs = Math.round(performance.now() - beganMs);
    return { exit: late.aborted ? exitCodes.timeout : exit, tookMs, timedOut: late.aborted, before };
  } finally {
    await program.end();
    keepSignals();
  }
}

/** A part that fails must not hide the exit code of the program, which may even have taken its cluster down. */
async function reviewRun(
  context: Context,
  before: Snapshot,
  file: string | null,
  heading: Pick<PageRun, 'title' | 'verdict'>,
): Promise<Review> {
  const problems: string[] = [];
  const addProblem = (what: string, thrown: unknown): ReplabError => {
    context.signal.throwIfAborted();
    const error = toReplabError(thrown);
    problems.push(
      `${what} ${hasErrorCode(error, 'no-such-cluster') ? 'Another command took the cluster down.' : summarizeError(error)}`,
    );
    return error;
  };
  const summary = await withCluster(context, (cluster) => summarizeRun(cluster, before)).catch(
    (error: unknown) => {
      addProblem('replab cannot say what the program went through.', error);
      return null;
    },
  );
  if (file === null) return { summary, problems, report: null, unwritten: null };
  try {
    await writePage(context, file, {
      ...heading,
      ...(summary && { summary: describeRun(summary, plain, true) }),
    });
    return { summary, problems, report: resolve(file), unwritten: null };
  } catch (error) {
    return { summary, problems, report: null, unwritten: addProblem(`replab did not write ${file}.`, error) };
  }
}

async function writePage(context: Context, file: string, head: Partial<PageRun>): Promise<void> {
  const { describeRecordedRun } = await import('../../status/report-page.ts');
  const { writeReportFile } = await import('../../status/report-file.ts');
  context.progress('writing the page');
  const found = { dir: clusterDir(context.root, context.cluster!), load: null };
  const { run } = await describeRecordedRun({ ...context, progress() {} }, found);
  // A suite resets before each test, and the page would open on the empty time before the first one.
  const timelines = run.timelines.map((one) => ({ ...one, scenes: [] }));
  await writeReportFile('run', file, [{ ...run, ...head, timelines }], null);
}

function judgeEnd({ timedOut, exit }: Ended): { readonly text: string; readonly tone: 'good' | 'bad' } {
  return {
    text: timedOut ? 'reached --timeout' : `ended with exit ${exit}`,
    tone: exit === 0 ? 'good' : 'bad',
  };
}

function nameNodes({ spec, kind }: StartedCluster): string {
  return count(spec.nodes.length, `${kind.engine.database?.title ?? 'built-in'} node`);
}

function describeEnd(
  started: StartedCluster,
  run: Ended & Omit<Review, 'unwritten'> & { readonly command: readonly string[]; readonly leftUp: boolean },
  style: Style,
): string {
  const { text, tone } = judgeEnd(run);
  return [
    `replab: ${run.command[0]} ${style[tone](text)} after ${formatDuration(run.tookMs)}, on ${nameNodes(started)}`,
    ...(run.summary === null ? [] : [describeRun(run.summary, style)]),
    ...run.problems.map((line) => style.caution(line)),
    ...(run.report === null ? [] : [`The page of the run is ${run.report}.`]),
    ...(run.leftUp ? [style.caution(`The cluster ${started.spec.name} is still up.`)] : []),
  ].join('\n');
}
