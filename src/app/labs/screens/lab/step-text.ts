import { count } from '../../../../lib/text.ts';
import { withheldAnswerText } from '../../lab.ts';
import {
  isReporting,
  nameOfCommand,
  plainCommandText,
  readPlainAnswer,
  wasTurnedAway,
  type PlainAnswer,
} from '../../player/plain-command.ts';
import type { CommandItem, StepScreen, StepScreenItem } from '../../player/step-screen.ts';
import { safe, widthOfLine, type Line, type Paint } from '../../../text/line.ts';
import { commandLines, foldOutput, paintPlain, sentenceLines } from './command-lines.ts';
import { indented, prose, spaced, textOfItem, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { paragraph } from '../../../text/prose.ts';

/** How much of its commands a step leaves out. Sentences and prose are never left out. */
export interface Brevity {
  /** The lines after the first one of a short answer. */
  readonly hasNotes: boolean;
  /** For each command whose output is the lesson. */
  readonly maxOutput: number;
  /** The number of commands that are only counted, from the first one. */
  readonly hidden: number;
}

export function listShownCommands({ items }: StepScreen): readonly CommandItem[] {
  return items.filter((item): item is CommandItem => item.kind === 'command' && !item.isFolded);
}

/** The sentences of a step, its commands with their answers, and its point. */
export function layOutStepText(model: LabModel, screen: StepScreen, brevity: Brevity): readonly Line[] {
  const lines = layOutItems(model, screen, brevity, true);
  const point = pointLines(model, screen);
  const closing = screen.items
    .slice(findClosing(screen))
    .map((item) => itemLines(model, item, 'bold', brevity));
  return spaced(brevity.hasNotes ? spaced(lines, point) : [...lines, ...point], ...closing);
}

/** The index of the prose that closes a step. */
function findClosing({ items }: StepScreen): number {
  return items.findLastIndex(({ kind }) => kind !== 'text') + 1;
}

/** The text of a step without its conclusion: the point, the results that lead to it, the verdict, and the closing prose. */
export function layOutCommands(model: LabModel, screen: StepScreen, brevity: Brevity): readonly Line[] {
  // The sentence of a check can follow the last command.
  const items = screen.items.slice(
    0,
    screen.items.indexOf(listShownCommands(screen).at(-1)!) + 1 || undefined,
  );
  return layOutItems(model, { ...screen, items }, brevity, screen.point === null);
}

function layOutItems(
  model: LabModel,
  screen: StepScreen,
  brevity: Brevity,
  hasResults: boolean,
): readonly Line[] {
  const hidden: readonly StepScreenItem[] = listShownCommands(screen).slice(0, brevity.hidden);
  const lines: Line[] = [];
  let isAfterProse = false;
  for (const item of screen.items.slice(0, findClosing(screen))) {
    if (hidden.includes(item) && item !== hidden.at(-1)) continue;
    const own = hidden.includes(item)
      ? [describeLeftOut(model, count(hidden.length, 'earlier command'))]
      : itemLines(
          model,
          item.kind === 'command' && !hasResults ? { ...item, output: [] } : item,
          screen.point === null ? 'bold' : 'point',
          brevity,
        );
    if (own.length === 0) continue;
    if (lines.length > 0 && (isAfterProse || item.kind === 'text')) lines.push([]);
    isAfterProse = item.kind === 'text';
    lines.push(...own);
  }
  return lines;
}

function itemLines(model: LabModel, item: StepScreenItem, paint: Paint, brevity: Brevity): readonly Line[] {
  if (item.kind === 'text') return prose(model, textOfItem(model, item));
  if (item.kind === 'command') return item.isFolded ? [] : answeredLines(model, item, paint, brevity);
  const lines = paragraph(item.text, widthOfPage(model), model.ascii);
  return lines.map((line) => indented(item.kind === 'set-up' ? paintPlain(line, 'dim') : line));
}

/** The lines of an answer. `isLesson`: the reader needs all of them, as of a table or of siblings. */
export function readAnswerOfItem(
  model: LabModel,
  { command, output }: CommandItem,
): PlainAnswer & { readonly isLesson: boolean } {
  const { lines, omitted } = readPlainAnswer(command, model.stepAt(command.line)!, output);
  const hasValues = nameOfCommand(command) === 'get' && lines.length > 2;
  const isLesson = lines.length > 1 && (isReporting(command) || output !== undefined || hasValues);
  return { lines, omitted, isLesson };
}

/** A command with its answer. Each line of the answer is either shown whole, or counted. */
function answeredLines(model: LabModel, item: CommandItem, paint: Paint, brevity: Brevity): readonly Line[] {
  const { glyphs, ascii } = model;
  const typed = commandLines(model, `replab ${plainCommandText(item.command)}`, undefined, ['dim', '$']);
  const { lines, omitted, isLesson } = readAnswerOfItem(model, item);
  // The count stands beside the command: after a list, it would say that the list goes on.
  if (isLesson) return [...markOmitted(model, typed, omitted), ...cutOutput(model, lines, brevity.maxOutput)];
  const [head, ...notes] = lines;
  if (head === undefined) return markOmitted(model, typed, omitted);

  const inline: Line = [
    ['dim', `  ${glyphs.arrow} `],
    [paint, safe(head.trim(), ascii)],
  ];
  const answered = extendLastLine(model, typed, inline) ?? [
    ...typed,
    ...foldOutput(model, `${glyphs.arrow} ${head.trim()}`, paint),
  ];
  if (notes.length === 0) return markOmitted(model, answered, omitted);

  // A line of a table says nothing without the others, so it does not go into brackets.
  const addBeside = (note: string): readonly Line[] | null =>
    note.includes('  ') ? null : extendLastLine(model, answered, [['dim', `  (${safe(note, ascii)})`]]);
  const beside = addBeside(notes.join('; '));
  if (beside !== null) return beside;
  // At a point, the reason for a refusal or a detour is often the answer to the question.
  const isNeeded = paint === 'point' && wasTurnedAway(model.stepAt(item.command.line)!);
  if (brevity.hasNotes || isNeeded)
    return [...answered, ...notes.flatMap((note) => foldOutput(model, note, 'dim'))];
  const [firstClause] = notes[0]!.split('; ');
  return addBeside(`${firstClause}; ${glyphs.more}`) ?? markOmitted(model, answered, notes.length);
}

/** Null if the last line has no room for `tail`. */
function extendLastLine(model: LabModel, lines: readonly Line[], tail: Line): readonly Line[] | null {
  const extended: Line = [...lines.at(-1)!, ...tail];
  const columns = model.proseColumns ?? model.size.columns;
  return widthOfLine(extended) <= columns ? [...lines.slice(0, -1), extended] : null;
}

/** Adds a mark such as `(3 lines hidden)`. It takes a row of its own only if even `(+3)` does not fit into the last one. */
function markOmitted(model: LabModel, lines: readonly Line[], omitted: number): readonly Line[] {
  if (omitted === 0) return lines;
  const mark = `  (${count(omitted, 'line')} hidden)`;
  for (const form of [mark, ` (+${count(omitted, 'line')})`, ` (+${omitted})`]) {
    const extended = extendLastLine(model, lines, [['dim', form]]);
    if (extended !== null) return extended;
  }
  return [...lines, indented([['dim', mark]])];
}

/** Drops whole lines until about `maxRows` rows are left. Keeps the first line, and the last, which often has the verdict. */
function cutOutput(model: LabModel, lines: readonly string[], maxRows: number): readonly Line[] {
  const folded = lines.map((line) => foldOutput(model, line));
  const whole = folded.flat();
  let cut: readonly Line[] = whole;
  for (let kept = lines.length - 2; kept >= 1 && cut.length > maxRows; kept -= 1) {
    const mark = describeLeftOut(model, count(lines.length - 1 - kept, 'more line'));
    cut = [...folded.slice(0, kept).flat(), mark, ...folded.at(-1)!];
  }
  return cut.length < whole.length ? cut : whole;
}

function describeLeftOut({ glyphs }: LabModel, what: string): Line {
  return indented([['dim', `${glyphs.more} d shows ${what}`]]);
}

function pointLines(model: LabModel, { point, isAnswer }: StepScreen): readonly Line[] {
  const { state, chapter, glyphs } = model;
  const mark = ['point', glyphs.point] as const;
  const told = point ? sentenceLines(model, point, mark, 'point') : [];
  const right = isAnswer ? (state.seen?.right ?? null) : null;
  if (right === null)
    return isAnswer && state.seen?.verdict === 'passed'
      ? [...told, ...prose(model, withheldAnswerText)]
      : told;
  const answer = `${'abcd'[right]!}) ${chapter.question!.answers[right]!.text}`;
  const missed = state.choice === null ? '' : `You predicted ${'abcd'[state.choice]!}. `;
  const text =
    state.choice === right ? `**You were right:** ${answer}` : `**${missed}The answer is** ${answer}`;
  return [...told, ...(point ? sentenceLines(model, text, ' ') : sentenceLines(model, text, mark, 'point'))];
}
