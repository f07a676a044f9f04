import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { count } from '../../../lib/text.ts';
import type { LabPlayerSettings } from '../lab-player.ts';
import type { CommandLine, Lab } from '../lab.ts';
import type { LabRun, LabStep } from '../lab-run.ts';
import { headingPage } from '../show.ts';
import type { AnswerFile } from './answer-file.ts';
import { countLimitedCommands, findBrokenLimit, readAnswerLine } from './answer-lines.ts';
import { isRefusedStep, judgeTask, openTaskRun, runUntilFailure } from './judge-task.ts';
import type { Talk, Talking } from './talk.ts';
import type { AnswerVerdict, JudgedAnswer, LabTask } from './task.ts';

const sessionHelp = [
  'Type commands of replab, such as `status` or `help isolate`. These words have a meaning too:',
  '',
  '- `check` judges your commands, and `done` also goes on to the next task.',
  '- `list` lists your commands, `undo` takes back the last one, and `again` all of them.',
  '- `hint` gives a hint, `task` shows the task again, and `quit` leaves.',
].join('\n');

/** Long enough for messages that no fault holds back to arrive. */
const pauseMs = 200;

export interface TaskSessionOptions {
  readonly lab: Lab;
  readonly task: LabTask;
  readonly talk: Talk;
  readonly settings: LabPlayerSettings;
  readonly calledElsewhere: string;
  /** Called after each change, so that an interruption loses nothing. */
  keep(answer: AnswerFile['tasks'][number]): void;
}

/** A student's work on one task. The cluster here is for trying things out: a check runs on a new one. */
export class TaskSession {
  readonly #options: TaskSessionOptions;
  readonly #hints: string[];
  /** The commands that ended with an error on the student's cluster. */
  readonly #refused = new Set<string>();
  #run: LabRun | null = null;
  #commands: readonly CommandLine[];
  /** The verdict on the present commands; null if they were not checked. */
  #judged: JudgedAnswer | null = null;

  /** `earlier`: the lines of an earlier session. */
  constructor(options: TaskSessionOptions, earlier: readonly string[]) {
    this.#options = options;
    this.#hints = [...options.task.hints];
    this.#commands = earlier.map(readAnswerLine).flatMap((one) => (one.kind === 'acts' ? [one.command] : []));
  }

  async *solve(): Talking {
    const { talk } = this.#options;
    yield* talk.pauseAfterVerdict();
    if (talk.isOver) return;
    try {
      yield this.#showTask();
      yield talk.text(sessionHelp);
      yield* this.#restart();
      for (let line = yield* talk.ask(); line !== null && line !== 'done'; line = yield* talk.ask())
        yield* this.#obey(line);
    } finally {
      await this.#run?.close(false);
    }
    if (this.#judged === null) yield* this.#check();
  }

  async *#obey(line: string): Talking {
    const { talk } = this.#options;
    if (line === 'check') yield* this.#check();
    else if (line === 'hint') yield talk.text(this.#hints.shift() ?? 'There are no more hints.');
    else if (line === 'task') yield this.#showTask();
    else if (line === 'help') yield talk.text(sessionHelp);
    else if (line === 'list')
      yield talk.output(this.#commands.map(({ text }) => text).join('\n') || 'Your answer is empty.');
    else if (line === 'undo' || line === 'again') {
      this.#change(line === 'undo' ? this.#commands.slice(0, -1) : []);
      yield* this.#restart();
    } else yield* this.#runLine(line);
  }

  async *#runLine(line: string): Talking {
    const { talk, task } = this.#options;
    const read = readAnswerLine(line);
    if (read.kind === 'empty') return;
    if (read.kind === 'refused') {
      yield talk.output(`${read.why} \`help exercises\` says more.`, 'bad');
      return;
    }
    const commands = [...this.#commands, read.command];
    const broken = read.kind === 'acts' ? findBrokenLimit(commands, task.limits) : null;
    if (broken !== null) {
      const isFull = findBrokenLimit([read.command], task.limits) === null;
      const advice = isFull ? ' `undo` takes back your last command, and `again` all of them.' : '';
      yield talk.output(`${broken} The command did not run.${advice}`, 'bad');
      return;
    }
    const { exit } = yield* this.#runCommand(read.command);
    // A mistyped command did nothing, so it does not use up the limit.
    if (read.kind === 'looks' || exit === exitCodes.usage || exit === exitCodes.notFound) return;
    this.#change(commands);
    if (countLimitedCommands([read.command]) > 0) yield this.#showUsed();
  }

  async *#runCommand(command: CommandLine): Talking<LabStep> {
    const { talk, settings } = this.#options;
    const step = yield* talk.during('running', this.#run!.command(command));
    settings.signal.throwIfAborted();
    if (isRefusedStep(step)) this.#refused.add(step.text);
    yield talk.output(step.said);
    return step;
  }

  #showUsed(): ReturnType<Talk['output']> {
    const { talk, task } = this.#options;
    const used = countLimitedCommands(this.#commands);
    return talk.output(`${used} of ${count(task.limits.commands, 'command')} used`, 'dim');
  }

  /** Starts a new cluster, and runs the set-up and the student's commands on it. */
  async *#restart(): Talking {
    const { lab, task, talk, settings, calledElsewhere } = this.#options;
    await this.#run?.close(false);
    const run: LabRun = openTaskRun(lab, {
      ...settings,
      invoke: (words, where) => settings.invoke(words, { ...where, promptCluster: run.runDir.cluster }),
    });
    this.#run = run;
    this.#refused.clear();
    const failed = yield* talk.during(
      'starting the cluster',
      runUntilFailure(run, task.setUp, settings.signal),
    );
    if (failed !== null)
      yield talk.output(
        `The set-up failed at \`${failed.text}\`. \`again\` repeats it.\n${failed.said}`,
        'bad',
      );
    for (const command of failed === null ? this.#commands : []) {
      settings.signal.throwIfAborted();
      yield talk.output(`$ ${command.text}`, 'dim');
      yield* this.#runCommand(command);
    }
    if (this.#commands.length > 0) yield this.#showUsed();
    yield talk.text(
      `To watch from another terminal:\n\n\`\`\`\n${calledElsewhere} watch -c ${run.runDir.cluster}\n\`\`\``,
    );
  }

  async *#check(): Talking {
    const { talk } = this.#options;
    const doing = `running your ${count(this.#commands.length, 'command')} on a new cluster`;
    this.#judged = yield* talk.during(doing, this.#judge());
    this.#keep(this.#judged.verdict);
    yield talk.verdict(this.#judged);
  }

  /** `lab grade` runs an answer without pauses. The second run, with pauses, finds answers that depend on timing. */
  async #judge(): Promise<JudgedAnswer> {
    const { lab, task, settings } = this.#options;
    const lines = this.#commands.map(({ text }) => text);
    if (lines.length === 0) return { verdict: 'missing', why: null };
    const quick = await judgeTask({ lab, task, lines }, settings);
    if (quick.verdict === 'unknown') return quick;
    const judgeSlowly = (): Promise<JudgedAnswer> => judgeTask({ lab, task, lines, pauseMs }, settings);
    if (quick.verdict === 'wrong') {
      const isNewlyRefused = quick.refused !== undefined && !this.#refused.has(quick.refused);
      const needsWait = isNewlyRefused || (quick.step !== null && (await judgeSlowly()).verdict === 'right');
      const advice =
        'A check runs your commands without pauses: where you waited for something, add a `wait`.';
      return needsWait ? { ...quick, why: `${quick.why}\n${advice}` } : quick;
    }
    const slow = await judgeSlowly();
    if (slow.verdict !== 'wrong') return slow;
    const why =
      'Your commands reach the goal only if they run quickly, so they may fail when they are graded. ' +
      'Hold messages back with a fault, and use `wait` for what has to happen first.';
    return { verdict: 'unknown', why };
  }

  #change(commands: readonly CommandLine[]): void {
    this.#commands = commands;
    this.#judged = null;
    this.#keep(commands.length === 0 ? 'missing' : 'unknown');
  }

  #keep(verdict: AnswerVerdict): void {
    this.#options.keep({ commands: this.#commands.map(({ text }) => text), verdict });
  }

  #showTask(): ReturnType<Talk['text']> {
    const { lab, task, talk } = this.#options;
    const heading = `Task ${lab.tasks.indexOf(task) + 1} of ${lab.tasks.length}: ${task.title}`;
    return talk.text(`${headingPage(heading)}\n\n${task.text}`);
  }
}
