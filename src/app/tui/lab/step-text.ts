import { count } from '../../../lib/text.ts';
import { withheldAnswerText } from '../../lab/lab.ts';
import {
  isReporting,
  nameOfCommand,
  plainAnswerLines,
  plainCommandText,
  wasTurnedAway,
} from '../../lab/player/plain-command.ts';
import type { CommandItem, StepScreen, StepScreenItem } from '../../lab/player/step-screen.ts';
import { safe, widthOfLine, type Line, type Paint } from '../line.ts';
import { commandLines, foldOutput, sentenceLines } from './command-lines.ts';
import { indented, prose, spaced, textOfItem, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { paragraph } from './prose.ts';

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
  if (item.kind === 'set-up') return sentenceLines(model, item.text, ['dim', model.glyphs.more], 'dim');
  return paragraph(item.text, widthOfPage(model), model.ascii).map(indented);
}

/** The lines of an answer. `isLesson`: the reader needs all of them, as of a table or of siblings. */
export function readAnswerOfItem(
  model: LabModel,
  { command, output }: CommandItem,
): { readonly lines: readonly string[]; readonly isLesson: boolean } {
  const lines = plainAnswerLines(command, model.stepAt(command.line)!, output);
  const hasValues = nameOfCommand(command) === 'get' && lines.length > 2;
  return { lines, isLesson: lines.length > 1 && (isReporting(command) || output !== undefined || hasValues) };
}

function answeredLines(model: LabModel, item: CommandItem, paint: Paint, brevity: Brevity): readonly Line[] {
  const { glyphs, ascii, size } = model;
  const typed = commandLines(model, `replab ${plainCommandText(item.command)}`, undefined, ['dim', '$']);
  const { lines, isLesson } = readAnswerOfItem(model, item);
  if (isLesson) return [...typed, ...cutOutput(model, lines, brevity.maxOutput)];
  const [head, ...notes] = lines;
  if (head === undefined) return typed;
  const inline: Line = [...typed.at(-1)!, ['dim', `  ${glyphs.arrow} `], [paint, safe(head.trim(), ascii)]];
  const answered =
    widthOfLine(inline) <= size.columns
      ? [...typed.slice(0, -1), inline]
      : [...typed, ...foldOutput(model, `${glyphs.arrow} ${head.trim()}`, paint)];
  if (notes.length === 0) return answered;
  const addNote = (note: string): readonly Line[] | null => {
    // A line of a table says nothing without the others.
    if (note.includes('  ')) return null;
    const noted: Line = [...answered.at(-1)!, ['dim', `  (${safe(note, ascii)})`]];
    return widthOfLine(noted) <= size.columns ? [...answered.slice(0, -1), noted] : null;
  };
  // At a point, the reason for a refusal or a detour is often the answer to the question.
  const isNeeded = paint === 'point' && wasTurnedAway(model.stepAt(item.command.line)!);
  const below =
    brevity.hasNotes || isNeeded
      ? [...answered, ...notes.flatMap((note) => foldOutput(model, note, 'dim'))]
      : null;
  return addNote(notes.join('; ')) ?? below ?? addNote(notes[0]!.split('; ')[0]!) ?? answered;
}

/** Keeps the last line too, because it often has the verdict. */
function cutOutput(model: LabModel, lines: readonly string[], max: number): readonly Line[] {
  const head = lines.slice(0, -1).flatMap((line) => foldOutput(model, line));
  const last = foldOutput(model, lines.at(-1)!);
  const kept = Math.max(1, max - last.length - 1);
  if (head.length <= kept + 1) return [...head, ...last];
  return [...head.slice(0, kept), describeLeftOut(model, count(head.length - kept, 'more line')), ...last];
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
