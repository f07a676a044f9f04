import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { LabPlayerSettings } from '../player/lab-player.ts';
import type { LabStep } from '../run/lab-run.ts';
import type { CommandLine, Lab } from '../lab.ts';
import { Sandbox } from '../run/sandbox.ts';
import type { AnswerFile } from './answer-file.ts';
import { beginsAnswerLine, findBrokenLimit, readAnswerLine, type AnswerLine } from './answer-lines.ts';
import {
  describeMiss,
  isGoalPart,
  listLookingCommands,
  type GoalFinding,
  type GoalFindings,
} from './goal-parts.ts';
import { isKnownMiss, isRefusedStep, judgeTask, type JudgedTask } from './judge-task.ts';
import type { AnswerVerdict, LabTask } from './task.ts';

/** Long enough for messages that no fault holds back to arrive. */
const pauseMs = 200;

export interface TaskWorkOptions {
  readonly lab: Lab;
  readonly task: LabTask;
  readonly settings: LabPlayerSettings;
  /** Called after each change, so that an interruption loses nothing. */
  keep(answer: AnswerFile['tasks'][number]): void;
}

/** A student's work on one task, in lines or on a screen. Its cluster is for trying things out: a check runs on a new one. */
export class TaskWork extends Sandbox {
  readonly lab: Lab;
  readonly task: LabTask;
  /** The verdict on the present commands; null if they were not checked. */
  judged: JudgedTask | null = null;
  readonly #keepAnswer: TaskWorkOptions['keep'];
  readonly #hints: string[];
  /** The commands that ended with an error on the student's cluster. */
  readonly #refused = new Set<string>();
  #checking: { readonly result: Promise<JudgedTask>; readonly stop: AbortController } | null = null;
  /** Resolves when all checks have taken their clusters down. */
  #checksEnded: Promise<unknown> = Promise.resolve();

  /** `earlier`: the lines of an earlier session. */
  constructor(options: TaskWorkOptions, earlier: readonly string[] = []) {
    const { lab, task, settings } = options;
    const commands = earlier.map(readAnswerLine).flatMap((one) => (one.kind === 'acts' ? [one.command] : []));
    super({ ...lab, sections: [] }, task.setUp, commands, settings);
    this.lab = lab;
    this.task = task;
    this.#keepAnswer = (answer) => options.keep(answer);
    this.#hints = [...task.hints];
  }

  takeHint(): string {
    return this.#hints.shift() ?? 'There are no more hints.';
  }

  read(line: string): AnswerLine {
    const { limits } = this.task;
    const read = readAnswerLine(line);
    if (read.kind === 'refused') return { ...read, why: `${read.why} \`help exercises\` says more.` };
    const broken = read.kind === 'acts' ? findBrokenLimit([...this.commands, read.command], limits) : null;
    if (read.kind !== 'acts' || broken === null) return read;
    const isFull = findBrokenLimit([read.command], limits) === null;
    const advice = isFull ? ' `undo` takes back your last command, and `again` all of them.' : '';
    return { kind: 'refused', why: `${broken} The command did not run.${advice}` };
  }

  offers(words: readonly string[]): boolean {
    return beginsAnswerLine(words, this.task.limits);
  }

  override start(onCommand?: (next: CommandLine) => void): Promise<LabStep | null> {
    this.#refused.clear();
    return super.start(onCommand);
  }

  override async run(command: CommandLine): Promise<LabStep> {
    const step = await super.run(command);
    if (isRefusedStep(step)) this.#refused.add(step.text);
    return step;
  }

  override change(commands: readonly CommandLine[]): void {
    super.change(commands);
    this.#stopCheck();
    this.judged = null;
    this.#keep(commands.length === 0 ? 'missing' : 'unknown');
  }

  override interrupt(): void {
    super.interrupt();
    this.#stopCheck();
  }

  override async close(): Promise<void> {
    await super.close();
    await this.#checksEnded;
  }

  /** Tries the commands of the goal that only look on the student's cluster. The result is never a verdict. */
  lookAtGoal(): Promise<GoalFindings> {
    return this.useAside(async (run) => {
      const findings = new Map<number, GoalFinding>();
      for (const command of listLookingCommands(this.task.goal)) {
        const step = await run.command(command);
        if (step.verdict === 'passed') findings.set(command.line, { isMet: true });
        else if (isKnownMiss(step))
          findings.set(command.line, { isMet: false, miss: (await describeMiss(run, command, step)).miss });
        // Later parts may read the result of this command.
        if (step.verdict !== 'passed' && !isGoalPart(command)) break;
      }
      return findings;
    });
  }

  /** Judges the present commands, or joins the check that does so already. Throws if it is interrupted, or if they change. */
  check(): Promise<JudgedTask> {
    if (this.#checking !== null) return this.#checking.result;
    const stop = new AbortController();
    const result = this.#judge(stop.signal)
      .then((judged) => {
        stop.signal.throwIfAborted();
        this.judged = judged;
        this.#keep(judged.verdict);
        return judged;
      })
      .finally(() => {
        if (this.#checking?.stop === stop) this.#checking = null;
      });
    this.#checking = { result, stop };
    this.#checksEnded = Promise.allSettled([this.#checksEnded, result]);
    return result;
  }

  #stopCheck(): void {
    this.#checking?.stop.abort(new ReplabError('interrupted'));
    this.#checking = null;
  }

  /** `lab grade` runs an answer without pauses. The second run, with pauses, finds answers that depend on timing. */
  async #judge(stop: AbortSignal): Promise<JudgedTask> {
    const { lab, task } = this;
    const settings: LabPlayerSettings = {
      ...this.settings,
      signal: AbortSignal.any([this.settings.signal, stop]),
      invoke: (words, where, early = stop) =>
        this.settings.invoke(words, where, AbortSignal.any([early, stop])),
    };
    const lines = this.commands.map(({ text }) => text);
    if (lines.length === 0) return { verdict: 'missing', why: null, step: null };
    const quick = await judgeTask({ lab, task, lines }, settings);
    if (quick.verdict === 'unknown') return quick;
    const judgeSlowly = (): Promise<JudgedTask> => judgeTask({ lab, task, lines, pauseMs }, settings);
    if (quick.verdict === 'wrong') {
      const isNewlyRefused = quick.refused !== undefined && !this.#refused.has(quick.refused);
      const needsWait = isNewlyRefused || (quick.step !== null && (await judgeSlowly()).verdict === 'right');
      const advice =
        'A check runs your commands without pauses: where you waited for something, add a `wait`.';
      return needsWait ? { ...quick, advice } : quick;
    }
    const slow = await judgeSlowly();
    if (slow.verdict !== 'wrong') return slow;
    const why =
      'Your commands reach the goal only if they run quickly, so they may fail when they are graded. ' +
      'Hold messages back with a fault, and use `wait` for what has to happen first.';
    return { verdict: 'unknown', why, step: null };
  }

  #keep(verdict: AnswerVerdict): void {
    this.#keepAnswer({ commands: this.commands.map(({ text }) => text), verdict });
  }
}
