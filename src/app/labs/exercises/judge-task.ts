import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as wait } from 'node:timers/promises';
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { formatDuration, waitable } from '../../../lib/duration.ts';
import { findObstacle, type CommandEnding } from '../../cli/obstacle.ts';
import type { LabPlayerSettings } from '../player/lab-player.ts';
import type { CommandLine, Lab } from '../lab.ts';
import { LabRun, type LabStep } from '../run/lab-run.ts';
import { type RunDir, hideFolder } from '../run/run-dir.ts';
import { findBrokenLimit, readAnswerLine } from './answer-lines.ts';
import { describeMiss, endSentence } from './goal-parts.ts';
import type { JudgedAnswer, LabTask } from './task.ts';
import { shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';

/** One attempt at a task. */
export interface TaskAttempt {
  /** Called if the author's sentence about a miss cannot be filled. The verdict does not depend on it. */
  onMistake?(error: unknown): void;
  readonly lab: Lab;
  readonly task: LabTask;
  /** The lines of the answer. They are not trusted. */
  readonly lines: readonly string[];
  /** The pause after each command. */
  readonly pauseMs?: number;
  /** Called while the cluster is still up. */
  readonly onJudged?: (judged: JudgedTask, runDir: RunDir) => void;
}

export interface JudgedTask extends JudgedAnswer {
  /** The command of the set-up or the goal that did not pass; null if there is none. */
  readonly step: LabStep | null;
  /** In a wrong answer: its first command that ended with an error. */
  readonly refused?: string;
  /** If the goal was missed: what is true instead, or null. */
  readonly miss?: string | null;
  /** If the goal was missed: `why` for a screen, in sentences. Scripts and grades get `why`, which quotes expressions. */
  readonly inWords?: string;
  /** From the student's check: what may make a wrong answer right. */
  readonly advice?: string;
}

/** If this process stands still for so long, timeouts in the cluster may have fired without a fault. */
const stallMs = 2000;

/**
 * Runs the set-up, the answer and the goal on a new cluster. The student's check, `lab grade` and `lab run` all use
 * this function. Rejects only if it is interrupted, or for a bug.
 */
export async function judgeTask(attempt: TaskAttempt, settings: LabPlayerSettings): Promise<JudgedTask> {
  const read = attempt.lines.map(readAnswerLine);
  const commands = read.flatMap((line) => (line.kind === 'acts' ? [line.command] : []));
  const refusal = read.find((line) => line.kind === 'refused')?.why;
  const why = refusal ?? findBrokenLimit(commands, attempt.task.limits);
  if (why !== null) return { verdict: 'wrong', why, step: null };
  try {
    return await judgeOnNewCluster(attempt, commands, settings);
  } catch (error) {
    if (!(error instanceof ReplabError) || settings.signal.aborted) throw error;
    return cannotTell(describeError(error).what);
  }
}

/** A run for a task. It has none of the lab's own commands, which may give their cluster a name. */
function openTaskRun(lab: Lab, settings: LabPlayerSettings): LabRun {
  return new LabRun({ ...lab, sections: [] }, settings);
}

/** Runs commands up to the first that does not pass, and returns that one. Throws if it is interrupted. */
export async function runUntilFailure(
  run: LabRun,
  commands: readonly CommandLine[],
  signal: AbortSignal,
  onCommand?: (next: CommandLine) => void,
): Promise<LabStep | null> {
  for (const command of commands) {
    signal.throwIfAborted();
    onCommand?.(command);
    const step = await run.command(command, null, signal);
    if (step.verdict !== 'passed') return step;
  }
  return null;
}

async function judgeOnNewCluster(
  attempt: TaskAttempt,
  commands: readonly CommandLine[],
  settings: LabPlayerSettings,
): Promise<JudgedTask> {
  const late = new AbortController();
  const run = openTaskRun(attempt.lab, {
    ...settings,
    invoke: (words, where) => settings.invoke(words, where, late.signal),
  });
  try {
    const judged = await doubtAfterStall(settings, () => runAttempt(run, attempt, commands, late, settings));
    settings.signal.throwIfAborted();
    attempt.onJudged?.(judged, run.runDir);
    return judged;
  } finally {
    await run.close(false);
  }
}

/** Turns "wrong" into "cannot tell" if this process stood still meanwhile. */
async function doubtAfterStall(
  settings: LabPlayerSettings,
  judge: () => Promise<JudgedTask>,
): Promise<JudgedTask> {
  const delays = settings.delays ?? monitorEventLoopDelay({ resolution: 50 });
  delays.enable();
  try {
    const judged = await judge();
    // The monitor learns of a stall only when timers run again.
    await wait(1);
    const stalledMs = Math.round(delays.max / 1e6);
    if (judged.verdict !== 'wrong' || stalledMs < stallMs) return judged;
    const why = `This machine stood still for ${formatDuration(stalledMs)}. ${judged.why}`;
    return cannotTell(why, judged.step);
  } finally {
    delays.disable();
  }
}

async function runAttempt(
  run: LabRun,
  attempt: TaskAttempt,
  commands: readonly CommandLine[],
  late: AbortController,
  settings: LabPlayerSettings,
): Promise<JudgedTask> {
  const { signal } = settings;
  const unready = await runUntilFailure(run, attempt.task.setUp, signal);
  if (unready !== null) return cannotTell(`The set-up failed at \`${unready.text}\`.`, unready);
  await run.waitAsReader(signal);
  const answered = await runAnswer(run, attempt, commands, late, settings);
  if ('verdict' in answered) return answered;
  const missed = await runUntilFailure(run, attempt.task.goal, signal);
  if (missed === null) return { verdict: 'right', why: null, step: null };
  const judged = judgeMiss(missed, run.runDir);
  if (judged.verdict !== 'wrong') return judged;
  const command = attempt.task.goal.find(({ line }) => line === missed.line)!;
  const mistakes: unknown[] = [];
  const { miss, sentence: inWords } = await describeMiss(run, command, missed, (error) =>
    mistakes.push(error),
  );
  if (mistakes.length > 0) attempt.onMistake?.(mistakes[0]);
  const refused = answered.find(isRefusedStep);
  if (refused === undefined) return { ...judged, miss, inWords };
  const more = ` The command \`${refused.text}\` failed: ${describeCause(refused, run.runDir)}`;
  return {
    ...judged,
    why: `${judged.why}${more}`,
    miss,
    inWords: `${inWords}${more}`,
    refused: refused.text,
  };
}

/** Returns the steps if all commands ran. A command that the cluster refuses does not end an answer, because a student may want that. */
async function runAnswer(
  run: LabRun,
  { task: { limits }, pauseMs = 0 }: TaskAttempt,
  commands: readonly CommandLine[],
  late: AbortController,
  { signal, paceMs = 0 }: LabPlayerSettings,
): Promise<JudgedTask | readonly LabStep[]> {
  const within = formatDuration(limits.ms);
  const timer = setTimeout(
    () => late.abort(new ReplabError('timeout', { what: 'The answer', within, withinMs: limits.ms })),
    waitable(limits.ms + (pauseMs + paceMs) * commands.length),
  );
  const steps: LabStep[] = [];
  try {
    for (const command of commands) {
      signal.throwIfAborted();
      const step = await run.command(command);
      steps.push(step);
      if (isMachineFailure(step.document)) return cannotTell(describeFailure(step, run.runDir));
      if (pauseMs > 0) await wait(pauseMs);
      await run.waitAsReader(signal);
      if (late.signal.aborted)
        return { verdict: 'wrong', why: `The commands ran for more than ${within}.`, step: null };
    }
    return steps;
  } finally {
    clearTimeout(timer);
  }
}

/** The command ended with an error. A result such as "the key has another value" is none. */
export function isRefusedStep({ document }: LabStep): boolean {
  const ending: Ending | null = document;
  return ending?.error !== undefined;
}

/** The fields of a result that say how it ended. `document`: the result of the command inside `expect-exit`. */
interface Ending extends CommandEnding {
  readonly exit?: number;
  readonly operands?: readonly { readonly text: string; readonly value: unknown }[];
  readonly document?: Ending | null;
}

/** A command of a goal did not pass, and neither the machine nor an unknown value is the cause. */
export function isKnownMiss({ verdict, document }: LabStep): boolean {
  const ending: Ending | null = document;
  const inner = ending?.document ?? null;
  const isUndecided = inner?.exit === exitCodes.inconclusive || inner?.exit === exitCodes.usage;
  // A goal may name a node that the answer has to add, or a history that it has to write.
  const isAbsent = (inner ?? ending)?.exit === exitCodes.notFound && verdict === 'mistake';
  return (
    (verdict === 'failed' || isAbsent) &&
    !isUndecided &&
    !isMachineFailure(ending) &&
    !isMachineFailure(inner)
  );
}

function judgeMiss(step: LabStep, runDir: RunDir): JudgedTask {
  const ending: Ending | null = step.document;
  const inner = ending?.document ?? null;
  if (isMachineFailure(ending) || isMachineFailure(inner))
    return cannotTell(describeFailure(step, runDir), step);
  const wanted = step.comment ?? `\`${step.text}\` succeeds.`;
  if (step.verdict === 'mistake' && !isKnownMiss(step))
    return cannotTell(`Line ${step.line} of the lab has a mistake.`, step);
  if (!isKnownMiss(step)) return cannotTell(`replab cannot find out whether this is true: ${wanted}`, step);
  return {
    verdict: 'wrong',
    why: `Not true yet: ${endSentence(wanted)}${describeSeen(step, runDir)}`,
    step,
  };
}

/** The values that a check has compared, or else what its command has printed. */
function describeSeen(step: LabStep, runDir: RunDir): string {
  const ending: Ending | null = step.document;
  const values =
    ending?.operands?.map(
      ({ text, value }) => `${text} is ${shortenToCells(JSON.stringify(value ?? null), 60)}`,
    ) ?? [];
  const seen = escapeControls([...new Set(values)].join(', ')) || describeEnding(step, runDir);
  return seen === '' ? '' : ` Seen: ${seen.replace(/\.?$/, '.')}`;
}

/** A long output, such as that of `check`, ends with its verdict. */
function describeEnding(step: LabStep, runDir: RunDir): string {
  const ending: Ending | null = step.document;
  if ((ending?.document?.error ?? ending?.error) !== undefined) return describeCause(step, runDir);
  const last = step.said.split('\n\n').at(-1)!.split('\n').slice(-3);
  return shortenToCells(last.map((line) => line.trim().replace(/\.$/, '')).join('; '), 200);
}

export function isMachineFailure(document: Ending | null): boolean {
  const { exit = exitCodes.ok, error } = document ?? {};
  // No command of an answer can take its cluster down.
  const isGone = error?.code === 'no-such-cluster';
  return isGone || exit === exitCodes.internal || findObstacle(exit, document, false) === 'machine';
}

function describeFailure(step: LabStep, runDir: RunDir): string {
  return `replab or this machine failed at \`${step.text}\`: ${describeCause(step, runDir)}`;
}

function describeCause({ said, document }: LabStep, { dir }: RunDir): string {
  const ending: Ending | null = document;
  const error = ending?.document?.error ?? ending?.error;
  return (error === undefined ? said : hideFolder(escapeControls(error.what), dir)).split('\n')[0]!;
}

function cannotTell(why: string, step: LabStep | null = null): JudgedTask {
  return { verdict: 'unknown', why, step };
}
