import type { StreamItem } from '../../cli/command.ts';
import type { Style } from '../../../lib/style.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { foldLine } from '../../../lib/fold.ts';
import { shellLines } from '../../../lib/shell-lines.ts';
import type { LabAid } from '../aid.ts';
import type { TypedLines } from '../../cli/typed-lines.ts';
import { isSlow } from '../exercises/talk.ts';
import {
  chaptersOf,
  explanationsOf,
  hintsOf,
  introduceBlock,
  type Block,
  type Chapter,
  type CommandLine,
  type Lab,
  type Question,
  blocksOf,
} from '../lab.ts';
import { LabRun, type RunSettings } from '../run/lab-run.ts';
import type { Observation } from '../../watch/observe/observation.ts';
import { nameOfCommand } from './plain-command.ts';
import { planLab } from './plan-screens.ts';
import type { StepScreen } from './step-screen.ts';
import { blankOut } from '../parse/placeholders.ts';
import { isPartShown } from '../run/play.ts';
import { commentLines, headingPage } from '../output/show.ts';
import { exitOf, worst, type LabVerdict } from '../verdict.ts';
import { keptNames, listCheckedFields } from '../parse/saved-names.ts';

export interface StepOptions extends RunSettings {
  readonly keep: boolean;
  readonly aid: LabAid;
  readonly signal: AbortSignal;
  onExit(exit: ExitCode): void;
  /** Called when the reader has reached the end of the lab. */
  onFinished?(): void;
}

/**
 * Shows the commands of a lab one by one, and runs each when the reader presses Enter. If the reader types a command
 * line instead, it runs on the same cluster. `q` or the end of the input leaves the lab.
 */
export async function* stepLab(lab: Lab, options: StepOptions): AsyncGenerator<StreamItem> {
  const { aid, keep, onExit } = options;
  const typed = aid.typed();
  const run = new LabRun(lab, options);
  const steps = new Steps(run, aid, typed);
  try {
    yield said(() => [
      aid.readable('Enter runs the next command. You can also type a command of your own. q leaves.'),
      'To look at the cluster from another terminal:',
      `  ${aid.calledElsewhere} watch -c ${run.runDir.cluster}`,
    ]);
    yield* steps.all(options);
  } finally {
    typed.close();
    const { dir, left } = await run.close(keep);
    onExit(left === null ? exitOf[steps.verdict] : exitCodes.leftovers);
    if (left !== null) yield said((style) => [style.bad(left)]);
    else
      yield said(() =>
        dir === null ? ['The cluster is down.'] : ['The cluster is down.', `artifacts: ${dir}`],
      );
  }
}

/** Prints items, and returns whether the lab goes on: false when the reader leaves. */
type StepItems = AsyncGenerator<StreamItem, boolean>;

class Steps {
  readonly #run: LabRun;
  readonly #aid: LabAid;
  readonly #typed: TypedLines;
  /** The last verdict of each command, by its line. */
  readonly #verdicts = new Map<number, LabVerdict>();
  readonly #screens: readonly StepScreen[];
  #hasTyped = false;
  /** The last picture, drawn without regard to the one before it. */
  #drawn: { readonly observation: Observation; readonly text: string } | null = null;

  constructor(run: LabRun, aid: LabAid, typed: TypedLines) {
    this.#run = run;
    this.#aid = aid;
    this.#typed = typed;
    this.#screens = planLab(run.lab).flatMap(({ opening, screens }) => [...opening, ...screens]);
  }

  get verdict(): LabVerdict {
    return worst([...this.#verdicts.values()]);
  }

  async *all({ onFinished }: StepOptions): StepItems {
    for (const chapter of chaptersOf(this.#run.lab)) if (!(yield* this.#chapter(chapter))) return false;
    onFinished?.();
    yield this.#text('This is the end of the lab. You can still type commands of your own. Enter ends it.');
    return (yield* this.#runTyped()) === 'enter';
  }

  async *#chapter(chapter: Chapter): StepItems {
    const after = explanationsOf(chapter);
    let choice: number | null = null;
    for (const section of chapter.sections) {
      if (section.kind === 'hints') continue;
      if (section === after[0]) yield* this.#showAnswer(chapter, choice);
      if (section.heading !== null) yield this.#text(headingPage(section.heading));
      for (const part of section.parts) {
        if (part.kind === 'text') {
          const { markdown, line } = part;
          if (!(await isPartShown(this.#run, part))) continue;
          // Elsewhere, a value may come from a command that has not run yet.
          yield this.#text(
            after.includes(section) ? await this.#run.fill(markdown, line) : blankOut(markdown),
          );
        } else if (part.kind === 'block') {
          if (!(yield* this.#block(part.block))) return false;
        } else {
          const predicted = yield* this.#predict(part.question, hintsOf(chapter));
          if (predicted === 'leave') return false;
          choice = predicted;
        }
      }
    }
    if (after.length === 0) yield* this.#showAnswer(chapter, choice);
    return true;
  }

  async *#predict(
    { answers }: Question,
    hints: readonly string[],
  ): AsyncGenerator<StreamItem, number | null | 'leave'> {
    const waiting = [...hints];
    const letters = answers.map((_, i) => 'abcd'[i]!);
    yield said(() => ['', ...answers.map(({ text }, i) => this.#aid.readable(`${letters[i]}) ${text}`))]);
    for (;;) {
      const hint = waiting.length > 0 ? ' h gives a hint.' : '';
      yield this.#text(
        `Your prediction? Type ${letters.join(', ')}, or only Enter to skip the question.${hint}`,
      );
      const line = (await this.#typed.next())?.trim().toLowerCase() ?? 'q';
      if (line === 'q') return 'leave';
      if (line === '') return null;
      if (letters.includes(line)) return letters.indexOf(line);
      if (line === 'h' && waiting.length > 0) yield this.#text(waiting.shift()!);
    }
  }

  /** Prints the answer that the run proved right. */
  async *#showAnswer({ question }: Chapter, choice: number | null): AsyncGenerator<StreamItem> {
    if (question === null) return;
    if (this.verdict !== 'passed') {
      yield this.#text(
        'The lab cannot tell which answer is right, because something before did not go as the lab expects.',
      );
      return;
    }
    const { right, step } = await this.#run.judge(question);
    this.#verdicts.set(step.line, step.verdict);
    if (step.verdict !== 'passed') {
      yield said((style) => ['', style.bad(step.said)]);
      if (step.busy !== undefined) yield this.#text(step.busy);
      return;
    }
    if (right.length === 0) {
      yield this.#text(step.said);
      return;
    }
    const lead = question.isPlain === true ? 'The right answer' : 'What happened';
    const guess =
      choice === null
        ? ''
        : choice === right[0]
          ? ' You were right.'
          : ` Your prediction was ${'abcd'[choice]}.`;
    yield this.#text(`**${lead}:** ${'abcd'[right[0]!]}) ${step.said}${guess}`);
  }

  async *#block(block: Block): StepItems {
    const told = introduceBlock(this.#run.lab, block);
    if (told !== null) yield this.#text(told);
    for (const command of block.commands) if (!(yield* this.#command(command, block.mark))) return false;
    return true;
  }

  /** Repeats a command until it passes or the reader skips it. */
  async *#command(command: CommandLine, mark: Block['mark']): StepItems {
    for (;;) {
      const typed = yield* this.#runTyped(command);
      if (typed !== 'enter') return typed === 'skip';
      const step = yield* whileRunning(this.#run.command(command, mark));
      this.#verdicts.set(command.line, step.verdict);
      yield this.#output(step.said);
      if (step.verdict === 'passed') {
        yield* this.#showEffect(command);
        return true;
      }
      yield said((style) => [style.bad('The lab expects something else here.')]);
      if (step.busy !== undefined) yield this.#text(step.busy);
      yield this.#text(adviseAfterFailure(this.#run.lab, command, this.#hasTyped && step.busy === undefined));
    }
  }

  async *#showEffect(command: CommandLine): AsyncGenerator<StreamItem> {
    if (['up', 'reset'].includes(nameOfCommand(command))) this.#drawn = null;
    yield* this.#showPicture(command);
    const point = this.#screens.find(({ pictureLine }) => pictureLine === command.line)?.point;
    // After a command that the reader has skipped, the point may be untrue.
    if (point && this.verdict === 'passed') yield this.#text(`**The point:** ${point}`);
  }

  /** Prints the picture of the cluster that a command has used, if it has changed. */
  async *#showPicture(command: Pick<CommandLine, 'words' | 'line'>): AsyncGenerator<StreamItem> {
    const { draw } = this.#aid;
    if (draw === undefined) return;
    const observation = await this.#run.observe(command);
    if (observation === null) return;
    const text = await draw(observation);
    if (text === this.#drawn?.text) return;
    const before = this.#drawn?.observation;
    const picture =
      before?.snapshot.cluster === observation.snapshot.cluster ? await draw(observation, before) : text;
    this.#drawn = { observation, text };
    yield said(() => ['', picture]);
  }

  /**
   * Runs the lines that the reader types, until an empty line. `next`: the command that Enter runs. It is shown again
   * after each line, and can be skipped once it has failed.
   */
  async *#runTyped(next: CommandLine | null = null): AsyncGenerator<StreamItem, 'enter' | 'skip' | 'leave'> {
    const prompt = said((style) => this.#prompt(next, style));
    for (;;) {
      if (next !== null) yield prompt;
      const line = await this.#typed.next();
      if (line === null || line.trim().toLowerCase() === 'q') return 'leave';
      if (line.trim() === '') return 'enter';
      if (line.trim().toLowerCase() === 's' && next !== null && this.#verdicts.has(next.line)) return 'skip';
      // If the reader typed `up` here, the first command of the lab would fail, because it is `up` too.
      if (this.#verdicts.size === 0) {
        yield this.#text('The cluster of this lab is not running yet. Press Enter to start it.');
        continue;
      }
      this.#hasTyped = true;
      const { out, err, document } = yield* whileRunning(this.#run.runTypedLine(line));
      yield this.#output(`${out}${err}`.trimEnd());
      // No `show:` applies to line 0, so the picture has the keys that the reader has just used.
      if (document !== null) yield* this.#showPicture({ words: line.split(/\s+/), line: 0 });
    }
  }

  #prompt(next: CommandLine | null, style: Style): readonly string[] {
    if (next === null) return [];
    const { width } = this.#aid;
    const [first = '', ...rest] = shellLines(next.text, width - 2);
    return [
      '',
      ...commentLines(
        next.marks?.point === undefined ? next.comment : next.marks.sentence || null,
        width,
      ).map((line) => style.dim(line)),
      `${style.bold('>')} ${first}`,
      ...rest.map((line) => `  ${line}`),
    ];
  }

  #output(text: string): StreamItem {
    return said(() => text.split('\n').flatMap((line) => foldLine(line, this.#aid.width)));
  }

  #text(markdown: string): StreamItem {
    return said(() => ['', this.#aid.readable(markdown)]);
  }
}

/** Prints that a command is running, if it takes long. */
async function* whileRunning<T>(command: Promise<T>): AsyncGenerator<StreamItem, T> {
  if (await isSlow(command)) yield said((style) => [style.dim('running …')]);
  return await command;
}

function said(lines: (style: Style) => readonly string[]): StreamItem {
  return { json: null, text: (style) => lines(style).join('\n') };
}

/**
 * Tells the reader of `lab step` what can help after a command has failed. `mayUndo`: a command of the reader is a
 * likely cause.
 */
function adviseAfterFailure(lab: Lab, command: CommandLine, mayUndo: boolean): string {
  const keys = 's skips the command. q leaves.';
  const sources = findSources(lab, command);
  if (sources.length === 0) {
    const example = mayUndo ? ', for example to undo one of yours' : '';
    return `Enter runs the command again. You can type other commands before${example}.\n\n${keys}`;
  }
  return [
    'This check reads only saved results, so Enter alone cannot change it. To save them anew, type:',
    ['```', ...sources.map(({ text }) => text), '```'].join('\n'),
    'Then Enter checks again.',
    keys,
  ].join('\n\n');
}

/** The commands whose results a check reads. Empty if it also reads the cluster, and for other commands. */
function findSources(lab: Lab, check: CommandLine): readonly CommandLine[] {
  const earlier = blocksOf(lab)
    .flatMap(({ commands }) => commands)
    .filter(({ line }) => line < check.line);
  const sources = listCheckedFields(check).map((name) =>
    earlier.findLast((one) => keptNames(one).includes(name)),
  );
  return sources.includes(undefined) ? [] : earlier.filter((one) => sources.includes(one));
}
