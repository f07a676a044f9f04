import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as wait } from 'node:timers/promises';
import { describeError, ReplabError } from '../../../cluster/control/errors.ts';
import type { ErrorCode } from '../../../cluster/control/error-table.ts';
import { exitCodes } from '../../../cluster/control/exit-codes.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { CourseSettings } from '../course.ts';
import type { CommandLine, Lab } from '../lab.ts';
import { LabRun, type LabStep } from '../lab-run.ts';
import { findBrokenLimit, readAnswerLine } from './answer-lines.ts';
import type { JudgedAnswer, LabTask } from './task.ts';

/** One attempt at a task. */
export interface TaskAttempt {
  readonly lab: Lab;
  readonly task: LabTask;
  /** The lines of the answer. They are not trusted. */
  readonly lines: readonly string[];
  /** The pause after each command. */
  readonly pauseMs?: number;
}

export interface JudgedTask extends JudgedAnswer {
  /** The command of the set-up or the goal that did not pass; null if there is none. */
  readonly step: LabStep | null;
}

/** If this process stands still for so long, timeouts in the cluster may have fired without a fault. */
const stallMs = 2000;

/** Errors that no command of an answer can cause. */
const machineErrors: readonly ErrorCode[] = [
  'no-such-cluster',
  'supervisor-gone',
  'state-lost',
  'unresponsive',
  'limit-too-low',
  'state-unwritable',
  'state-corrupt',
  'disk-full',
];

/**
 * Runs the set-up, the answer and the goal on a new cluster. The student's check, `lab grade` and `lab run` all use
 * this function, so they agree. Rejects only if it is interrupted, or for a bug.
 */
export async function judgeTask(attempt: TaskAttempt, settings: CourseSettings): Promise<JudgedTask> {
  const read = attempt.lines.map(readAnswerLine);
  const commands = read.flatMap((line) => (line.kind === 'acts' ? [line.command] : []));
  const refusal = read.find((line) => line.kind === 'refused')?.why;
  const why = refusal ?? findBrokenLimit(commands, attempt.task.limits);
  if (why !== null) return { verdict: 'wrong', why, step: null };
  const delays = monitorEventLoopDelay({ resolution: 50 });
  delays.enable();
  try {
    const judged = await runAttempt(attempt, commands, settings);
    settings.signal.throwIfAborted();
    const stalledMs = Math.round(delays.max / 1e6);
    if (judged.verdict !== 'wrong' || stalledMs < stallMs) return judged;
    return cannotTell(
      `This machine stood still for ${formatDuration(stalledMs)}. ${judged.why}`,
      judged.step,
    );
  } catch (error) {
    if (!(error instanceof ReplabError) || settings.signal.aborted) throw error;
    return cannotTell(describeError(error).what);
  } finally {
    delays.disable();
  }
}

/** A run for a task. It has none of the lab's own commands, which may give their cluster a name. */
export function openTaskRun(lab: Lab, settings: CourseSettings): LabRun {
  return new LabRun({ ...lab, sections: [] }, settings);
}

/** Runs commands up to the first that does not pass, and returns that one. Throws if it is interrupted. */
export async function runUntilFailure(
  run: LabRun,
  commands: readonly CommandLine[],
  signal: AbortSignal,
): Promise<LabStep | null> {
  for (const command of commands) {
    signal.throwIfAborted();
    const step = await run.command(command, 'set-up');
    if (step.verdict !== 'passed') return step;
  }
  return null;
}

async function runAttempt(
  attempt: TaskAttempt,
  commands: readonly CommandLine[],
  settings: CourseSettings,
): Promise<JudgedTask> {
  const { lab, task } = attempt;
  const late = new AbortController();
  const run = openTaskRun(lab, {
    ...settings,
    invoke: (words, where) => settings.invoke(words, where, late.signal),
  });
  try {
    const unready = await runUntilFailure(run, task.setUp, settings.signal);
    if (unready !== null) return cannotTell(`The set-up failed at \`${unready.text}\`.`, unready);
    const stopped = await runAnswer(run, attempt, commands, late, settings.signal);
    if (stopped !== null) return stopped;
    const missed = await runUntilFailure(run, task.goal, settings.signal);
    return missed === null ? { verdict: 'right', why: null, step: null } : judgeMiss(missed);
  } finally {
    await run.close(false);
  }
}

/** Null: all commands ran. A command that the cluster refuses does not end an answer, because a student may want that. */
async function runAnswer(
  run: LabRun,
  { task: { limits }, pauseMs = 0 }: TaskAttempt,
  commands: readonly CommandLine[],
  late: AbortController,
  signal: AbortSignal,
): Promise<JudgedTask | null> {
  const within = formatDuration(limits.ms);
  const timer = setTimeout(
    () => late.abort(new ReplabError('timeout', { what: 'The answer', within })),
    limits.ms + pauseMs * commands.length,
  );
  try {
    for (const command of commands) {
      signal.throwIfAborted();
      const step = await run.command(command, 'set-up');
      if (isMachineFailure(step.document)) return cannotTell(describeFailure(step));
      if (pauseMs > 0) await wait(pauseMs);
      if (late.signal.aborted)
        return { verdict: 'wrong', why: `The commands ran for more than ${within}.`, step: null };
    }
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** The fields of a result that say how it ended. `document`: the result of the command inside `expect-exit`. */
interface Ending {
  readonly exit?: number;
  readonly error?: { readonly code: ErrorCode };
  readonly document?: Ending | null;
}

function judgeMiss(step: LabStep): JudgedTask {
  const ending: Ending | null = step.document;
  const inner = ending?.document ?? null;
  if (isMachineFailure(ending) || isMachineFailure(inner)) return cannotTell(describeFailure(step), step);
  const wanted = step.comment ?? `\`${step.text}\` succeeds.`;
  const isUndecided = inner?.exit === exitCodes.inconclusive || inner?.exit === exitCodes.usage;
  if (step.verdict !== 'failed' || isUndecided)
    return cannotTell(`replab cannot find out whether this is true: ${wanted}`, step);
  return { verdict: 'wrong', why: `This is not true: ${wanted}`, step };
}

function isMachineFailure(document: Ending | null): boolean {
  const exits: readonly unknown[] = [exitCodes.internal, exitCodes.leftovers, exitCodes.notInstalled];
  return exits.includes(document?.exit) || machineErrors.some((code) => code === document?.error?.code);
}

function describeFailure({ text, said }: LabStep): string {
  return `replab or this machine failed at \`${text}\`: ${said.split('\n')[0]!.replace(/^replab: /, '')}`;
}

function cannotTell(why: string, step: LabStep | null = null): JudgedTask {
  return { verdict: 'unknown', why, step };
}
