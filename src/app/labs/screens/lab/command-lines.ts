import type { LabStep } from '../../run/lab-run.ts';
import { shellLines } from '../../../../lib/shell-lines.ts';
import { safe, type Line, type Paint, type Span } from '../../../text/line.ts';
import { indented, widthOfPage, type PageSetting } from './layout.ts';
import { paragraph } from '../../../text/prose.ts';
import { wrapWhole } from '../../../text/wrap-whole.ts';

/** The largest number of lines on the screen for one line of output, such as a long value. */
const maxParts = 8;

/** A command as the lab's file has it, with all of its output. */
export function ranLines(model: PageSetting, step: LabStep): readonly Line[] {
  const mark: Span = step.verdict === 'passed' ? ['dim', '$'] : ['bad', model.glyphs.cut];
  return [
    ...(step.comment === null ? [] : sentenceLines(model, step.comment, ['dim', '#'], 'dim')),
    ...commandLines(model, step.text, 'bold', mark),
    ...outputLines(model, step),
  ];
}

export function outputLines(model: PageSetting, { said, verdict, busy }: LabStep): readonly Line[] {
  const lines = said.split('\n').filter((line) => line.trim() !== '');
  return [
    ...lines.flatMap((line) => foldOutput(model, line, verdict === 'passed' ? undefined : 'bad')),
    ...(busy === undefined ? [] : sentenceLines(model, busy, ' ', 'caution')),
  ];
}

/** Output gets the whole width of the terminal, because a table is hard to read once it is folded. */
export function foldOutput(
  { ascii, glyphs, size }: PageSetting,
  line: string,
  paint?: Paint,
): readonly Line[] {
  const parts = wrapWhole(safe(line, ascii), Math.max(16, size.columns - 3));
  const kept = parts.length > maxParts ? [...parts.slice(0, maxParts - 1), `  ${glyphs.more}`] : parts;
  return kept.map((part) => indented(['  ', paint === undefined ? part : [paint, part]]));
}

export function sentenceLines(model: PageSetting, text: string, mark: Span, paint?: Paint): readonly Line[] {
  const lines = paragraph(text, widthOfPage(model) - 2, model.ascii);
  return lines.map((line, i) => {
    const painted = paint === undefined ? line : paintPlain(line, paint);
    return indented([i === 0 ? mark : ' ', ' ', ...painted]);
  });
}

/** Paints the spans that have no paint of their own. */
export function paintPlain(line: Line, paint: Paint): Line {
  return line.map((span): Span => (typeof span === 'string' ? [paint, span] : span));
}

/** A command as users can type it, with a mark before it. */
export function commandLines(
  model: PageSetting,
  text: string,
  paint?: Paint,
  mark: Span = ' ',
): readonly Line[] {
  const width = Math.max(18, (model.proseColumns ?? model.size.columns) - 3);
  return shellLines(text, width)
    .flatMap((line) => wrapWhole(safe(line, model.ascii), width))
    .map((line, i) => indented([i === 0 ? mark : ' ', ' ', paint === undefined ? line : [paint, line]]));
}
