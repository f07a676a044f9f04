import { count } from '../../../lib/text.ts';
import type { CommandLine } from '../lab.ts';
import type { LabStep } from '../run/lab-run.ts';
import { headingPage } from '../output/show.ts';
import { countLimitedCommands } from './answer-lines.ts';
import type { Talk, Talking } from './talk.ts';
import { TaskWork, type TaskWorkOptions } from './task-work.ts';
import { taskWordsHelp } from './task.ts';

export interface TaskSessionOptions extends TaskWorkOptions {
  readonly talk: Talk;
  readonly calledElsewhere: string;
}

/** A task in lines: for scripts, screen readers, and terminals that cannot show a screen. */
export class TaskSession {
  readonly #options: TaskSessionOptions;
  readonly #work: TaskWork;

  /** `earlier`: the lines of an earlier session. */
  constructor(options: TaskSessionOptions, earlier: readonly string[]) {
    this.#options = options;
    this.#work = new TaskWork(options, earlier);
  }

  async *solve(): Talking {
    const { talk } = this.#options;
    yield* talk.pauseAfterVerdict();
    if (talk.isOver) return;
    try {
      yield this.#showTask();
      yield talk.text(taskWordsHelp);
      yield* this.#restart();
      for (let line = yield* talk.ask(); line !== null && line !== 'done'; line = yield* talk.ask())
        yield* this.#obey(line);
    } finally {
      await this.#work.close();
    }
    if (this.#work.judged === null) yield* this.#check();
  }

  async *#obey(line: string): Talking {
    const { talk } = this.#options;
    const { commands } = this.#work;
    if (line === 'check') yield* this.#check();
    else if (line === 'hint') yield talk.text(this.#work.takeHint());
    else if (line === 'task') yield this.#showTask();
    else if (line === 'help') yield talk.text(taskWordsHelp);
    else if (line === 'list')
      yield talk.output(commands.map(({ text }) => text).join('\n') || 'Your answer is empty.');
    else if (line === 'undo' || line === 'again') {
      this.#work.change(line === 'undo' ? commands.slice(0, -1) : []);
      yield* this.#restart();
    } else yield* this.#runLine(line);
  }

  async *#runLine(line: string): Talking {
    const read = this.#work.read(line);
    if (read.kind === 'refused') yield this.#options.talk.output(read.why, 'bad');
    if (read.kind === 'refused' || read.kind === 'empty') return;
    const step = yield* this.#runCommand(read.command);
    const isAdded = read.kind === 'acts' && this.#work.add(read.command, step);
    if (isAdded && countLimitedCommands([read.command]) > 0) yield this.#showUsed();
  }

  async *#runCommand(command: CommandLine): Talking<LabStep> {
    const { talk, settings } = this.#options;
    const step = yield* talk.during('running', this.#work.run(command));
    settings.signal.throwIfAborted();
    yield talk.output(step.said);
    return step;
  }

  #showUsed(): ReturnType<Talk['output']> {
    const { talk, task } = this.#options;
    const used = countLimitedCommands(this.#work.commands);
    return talk.output(`${used} of ${count(task.limits.commands, 'command')} used`, 'dim');
  }

  /** Starts a new cluster, and runs the set-up and the student's commands on it. */
  async *#restart(): Talking {
    const { talk, settings, calledElsewhere } = this.#options;
    const work = this.#work;
    const failed = yield* talk.during('starting the cluster', work.start());
    if (failed !== null)
      yield talk.output(
        `The set-up failed at \`${failed.text}\`. \`again\` repeats it.\n${failed.said}`,
        'bad',
      );
    for (const command of failed === null ? work.commands : []) {
      settings.signal.throwIfAborted();
      yield talk.output(`$ ${command.text}`, 'dim');
      yield* this.#runCommand(command);
    }
    if (work.commands.length > 0) yield this.#showUsed();
    yield talk.text(
      `To watch from another terminal:\n\n\`\`\`\n${calledElsewhere} watch -c ${work.runDir!.cluster}\n\`\`\``,
    );
  }

  async *#check(): Talking {
    const { talk } = this.#options;
    const doing = `running your ${count(this.#work.commands.length, 'command')} on a new cluster`;
    const { verdict, advice, ...judged } = yield* talk.during(doing, this.#work.check());
    const why = (talk.isTerminal && judged.inWords) || judged.why;
    yield talk.verdict({ verdict, why: advice === undefined ? why : `${why}\n${advice}` });
  }

  #showTask(): ReturnType<Talk['text']> {
    const { lab, task, talk } = this.#options;
    const heading = `Task ${lab.tasks.indexOf(task) + 1} of ${lab.tasks.length}: ${task.title}`;
    return talk.text(`${headingPage(heading)}\n\n${task.text}`);
  }
}
