import { exitCodes } from '../../../cluster/control/exit-codes.ts';
import { count } from '../../../lib/text.ts';
import type { CourseSettings } from '../course.ts';
import type { CommandLine, Lab } from '../lab.ts';
import type { LabRun } from '../lab-run.ts';
import { headingPage } from '../show.ts';
import type { AnswerFile } from './answer-file.ts';
import { findBrokenLimit, readAnswerLine } from './answer-lines.ts';
import { judgeTask, openTaskRun, runUntilFailure } from './judge-task.ts';
import type { Talk, Talking } from './talk.ts';
import type { AnswerVerdict, JudgedAnswer, LabTask } from './task.ts';

const sessionHelp = [
  'Type commands of replab, such as `status`, `put x 1` or `help isolate`. These words have a meaning too:',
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
  readonly settings: CourseSettings;
  readonly called: string;
  /** Called after each change, so that an interruption loses nothing. */
  keep(answer: AnswerFile['tasks'][number]): void;
}

/** A student's work on one task. The cluster here is for trying things out: a check runs on a new one. */
export class TaskSession {
  readonly #options: TaskSessionOptions;
  readonly #hints: string[];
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
      yield talk.output(`${broken} The command did not run.`, 'bad');
      return;
    }
    const { said, exit } = yield* talk.during('running', this.#run!.command(read.command, 'set-up'));
    this.#options.settings.signal.throwIfAborted();
    yield talk.output(said);
    // A mistyped command did nothing, so it does not use up the limit.
    if (read.kind === 'acts' && exit !== exitCodes.usage && exit !== exitCodes.notFound)
      this.#change(commands);
  }

  /** Starts a new cluster, and runs the set-up and the student's commands on it. */
  async *#restart(): Talking {
    const { lab, task, talk, settings, called } = this.#options;
    await this.#run?.close(false);
    const run = openTaskRun(lab, settings);
    this.#run = run;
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
      yield talk.output((yield* talk.during('running', run.command(command, 'set-up'))).said);
    }
    yield talk.text(
      `To watch from another terminal:\n\n\`\`\`\n${called} watch -c ${run.place.cluster}\n\`\`\``,
    );
  }

  async *#check(): Talking {
    const { talk } = this.#options;
    const doing = `running your ${count(this.#commands.length, 'command')} on a new cluster`;
    this.#judged = yield* talk.during(doing, this.#judge());
    this.#keep(this.#judged.verdict);
    yield talk.verdict(this.#judged);
  }

  /** `lab grade` runs an answer without pauses. The second run, with pauses, finds answers that were right by luck. */
  async #judge(): Promise<JudgedAnswer> {
    const { lab, task, settings } = this.#options;
    const lines = this.#commands.map(({ text }) => text);
    if (lines.length === 0) return { verdict: 'missing', why: null };
    const quick = await judgeTask({ lab, task, lines }, settings);
    if (quick.verdict === 'wrong') {
      const advice =
        'A check runs your commands without pauses: where you waited for something, add a `wait`.';
      return { ...quick, why: `${quick.why}\n${advice}` };
    }
    if (quick.verdict !== 'right') return quick;
    const slow = await judgeTask({ lab, task, lines, pauseMs }, settings);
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
