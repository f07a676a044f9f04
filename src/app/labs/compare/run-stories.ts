/**
 * Plays the story of each row `--repeat` times, each time on a new cluster.
 *
 * A run mostly waits, so `--jobs` of them overlap. The start of a cluster takes much processor time, which shows in the latency and
 * the downtime of the other runs. So only one cluster starts at a time, which also staggers the faults.
 */
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { LoadDocument } from '../../../cluster/load/announced.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { Context } from '../../cli/command.ts';
import type { CommandEnding } from '../../cli/obstacle.ts';
import type { CommandLine } from '../lab.ts';
import { LabRun, type LabStep } from '../run/lab-run.ts';
import { errorStep, noStep } from '../run/other-steps.ts';
import { isThin } from '../run/step-output.ts';
import type { LabVerdict } from '../verdict.ts';
import { blockedForGood, findLastWait, watchForBlock } from './blocked-for-good.ts';
import { readFigures, type RunFigures } from './figures.ts';
import type { PlannedRow } from './plan.ts';
import type { Story } from './story.ts';

/** A row of the table, which fills as its runs end. */
export interface Row extends Omit<PlannedRow, 'misfit' | 'remarks'> {
  misfit: string | null;
  readonly remarks: string[];
  readonly runs: (RunFigures & { readonly seed: number })[];
  /** The runs without figures. */
  readonly failures: { readonly verdict: LabVerdict; readonly why: string }[];
}

export interface Schedule {
  readonly repeat: number;
  readonly jobs: number;
  /** Ends the runs. Those that it cuts short do not count. */
  readonly signal: AbortSignal;
  onRunEnded(this: void): void;
}

export async function runStories(context: Context, rows: readonly Row[], schedule: Schedule): Promise<void> {
  const { repeat, jobs, signal, onRunEnded } = schedule;
  const starts = new SerialQueue();
  // The repeats are interleaved, so that a busy minute does not hit only one row.
  const waiting = Array.from({ length: repeat }, (_, nth) => rows.map((row) => ({ row, nth }))).flat();
  const work = async (): Promise<void> => {
    while (waiting.length > 0 && !signal.aborted) {
      const { row, nth } = waiting.shift()!;
      if (countRunsLeft(row, repeat) === 0) continue;

      const seed = (context.rng.seed + nth) % 2 ** 31;
      // An error of one run, such as a full disk, must not cost the figures of the others.
      const steps = await playStory(context, row.story, { seed, signal, starts }).catch((error: unknown) => [
        errorStep(error),
      ]);
      recordRun(row, steps, seed);
      onRunEnded();
    }
  };

  await Promise.all(Array.from({ length: jobs }, work));
}

/** A row that cannot run, or whose story has a mistake, is not tried again. */
export function countRunsLeft({ misfit, runs, failures }: Row, repeat: number): number {
  const isGivenUp = misfit !== null || failures.some(({ verdict }) => verdict === 'mistake');
  return isGivenUp ? 0 : repeat - runs.length - failures.length;
}

interface Playing {
  readonly seed: number;
  readonly signal: AbortSignal;
  readonly starts: SerialQueue;
}

/** Returns the steps up to the first that did not pass, or else all, and then the faults that had no effect. */
async function playStory(
  context: Context,
  { lab, commands }: Story,
  { seed, signal, starts }: Playing,
): Promise<readonly LabStep[]> {
  let commandSignal = signal;
  const run = new LabRun(lab, {
    root: context.root,
    seed,
    signal,
    again: 'replab compare',
    invoke: (words, elsewhere) => context.invoke(words, { elsewhere, signal: commandSignal }),
  });

  /** A wait that is cut short has the same result as one that reaches its limit. */
  const waitForWrites = async (line: CommandLine): Promise<LabStep> => {
    const [blockDetected, waitEnded] = [new AbortController(), new AbortController()];
    const watching = watchForBlock(run.runDir, waitEnded.signal, () =>
      blockDetected.abort(new ReplabError('interrupted')),
    );
    commandSignal = AbortSignal.any([signal, blockDetected.signal]);
    const step = await run.command(line).finally(() => waitEnded.abort(new ReplabError('interrupted')));
    commandSignal = signal;
    await watching;
    const isCutShort = step.verdict === 'interrupted' && !signal.aborted;
    return isCutShort ? { ...step, verdict: 'passed', said: blockedForGood } : step;
  };
  const play = (line: CommandLine): Promise<LabStep> => {
    if (line.words[0] === 'up') return starts.run(() => run.command(line));
    return line === findLastWait(commands) ? waitForWrites(line) : run.command(line);
  };

  const playAll = async (): Promise<readonly LabStep[]> => {
    const steps: LabStep[] = [];
    for (const line of commands) {
      steps.push(await play(line));
      if (steps.at(-1)!.verdict !== 'passed') return steps;
    }
    return [...steps, ...(await run.missedFaults())];
  };

  const steps = await playAll().catch((error: unknown) => [errorStep(error)]);
  const { left } = await run.close(false);
  // A cluster that is still up is a failure, as in a lab. It would also disturb the runs that follow.
  return left === null ? steps : [{ ...noStep, text: 'down', verdict: 'broken', said: left }, ...steps];
}

function recordRun(row: Row, steps: readonly LabStep[], seed: number): void {
  const failed = steps.find(({ kind, verdict }) => kind !== 'fault' && verdict !== 'passed');
  if (failed?.verdict === 'interrupted') return;
  if (failed !== undefined) return recordFailure(row, failed);

  const documents = steps.map(({ document }): Partial<LoadDocument> | null => document);
  const report = documents.findLast((document) => document?.schema === 'replab.load/1') as LoadDocument;
  const figures = readFigures(report);
  row.runs.push({ seed, ...figures });

  const { lostWrites, lostEdits, converged, doubt, notBegun } = report;
  if (lostWrites === null || lostEdits === null || converged === null)
    row.remarks.push(
      `Not all is known: in the end ${doubt ?? 'the nodes had different data, or not all could be read'}.`,
    );
  const unread = report.nodes.flatMap(({ id }) => (report.finals.includes(id) ? [] : [id]));
  if (lostWrites !== null && lostWrites > 0 && unread.length > 0)
    row.remarks.push(`${joinWithAnd(unread)} did not rejoin, and a write that is only there counts as lost.`);
  if (figures.writeP50Ms === null)
    row.remarks.push('Too few writes came before the first fault to give a latency. Add a `sleep` there.');
  if (steps.some(({ said }) => said === blockedForGood)) row.remarks.push(blockedForGood);
  if (notBegun > 0) row.remarks.push('Some operations never began, because all clients were busy.');
  for (const { kind, text } of steps)
    if (kind === 'fault') row.remarks.push(`The fault \`${text}\` had no effect.`);
}

/** Some settings are refused only by a running server, and some lines only in a certain mode. Such a row is `n/a`. */
function recordFailure(row: Row, { text, line, document, said, verdict }: LabStep): void {
  const { error } = (document ?? {}) as CommandEnding;
  const hasSettings = text === row.story.up.text || text === row.story.load.text;
  const isRefused = error?.code === 'unsupported' || (hasSettings && error?.code === 'usage');
  const reason = error?.what ?? said.replaceAll(/\s+/g, ' ');
  const why = isThin(document)
    ? 'Too few operations were acknowledged. Raise the rate, or sleep longer before the first fault.'
    : `Line ${line}, \`${text}\`: ${reason}`;

  if (isRefused && row.runs.length === 0) row.misfit = hasSettings ? reason : why;
  else row.failures.push({ verdict, why });
}
