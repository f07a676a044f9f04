import type { CommandLine } from '../../lab/lab.ts';
import type { LabStep } from '../../lab/lab-run.ts';
import { shellLines } from '../../../lib/shell-lines.ts';
import { safe, type Line, type Paint, type Span } from '../line.ts';
import { indented, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { paragraph } from './prose.ts';
import { wrapWhole } from './wrap-whole.ts';

/** The largest number of lines from one output, so that a long output does not fill the page. */
const mostOutput = 12;
/** The largest number of lines on the screen for one line of output, such as a long value. */
const mostParts = 8;

/** A command that has not run yet. */
export function plannedLines(model: LabModel, command: CommandLine): readonly Line[] {
  return [
    ...(command.comment === null ? [] : sentence(model, command.comment, ' ', 'dim')),
    ...commandLines(model, command.text, 'dim'),
  ];
}

/** The command that runs now. */
export function runningLines(model: LabModel, { comment, text }: CommandLine): readonly Line[] {
  const mark: Span = ['bold', model.glyphs.selected];
  if (comment === null) return commandLines(model, text, 'bold', mark);
  return [...sentence(model, comment, mark), ...commandLines(model, text, 'bold')];
}

/** A command that has run, with its output as a shell shows it. A check that has passed is shown without output. */
export function ranLines(
  model: LabModel,
  { comment, text, words }: CommandLine,
  step: LabStep,
): readonly Line[] {
  const passed = step.verdict === 'passed';
  const mark: Span = passed ? ['good', model.glyphs.ok] : ['bad', model.glyphs.cut];
  const isCheck = words[0] === 'expect';
  const head =
    comment === null
      ? commandLines(model, text, undefined, mark)
      : isCheck
        ? [...sentence(model, comment, mark), ...commandLines(model, text, 'dim')]
        : [[], ...sentence(model, comment, ' '), ...commandLines(model, text, undefined, mark)];
  return isCheck && passed ? head : [...head, ...outputLines(model, step)];
}

export function outputLines(model: LabModel, { said, verdict, busy }: LabStep): readonly Line[] {
  const { ascii, glyphs } = model;
  const lines = said.split('\n').filter((line) => line.trim() !== '');
  const isWhole = verdict !== 'passed' || lines.length <= mostOutput;
  const shown = isWhole ? lines : lines.slice(0, mostOutput - 1);
  return [
    ...shown.flatMap((line) => {
      const parts = wrapWhole(safe(line, ascii), widthOfPage(model) - 4);
      const kept = parts.length > mostParts ? [...parts.slice(0, mostParts - 1), `  ${glyphs.more}`] : parts;
      return kept.map((part) => indented(['    ', verdict === 'passed' ? part : ['bad', part]]));
    }),
    ...(isWhole ? [] : [indented([['dim', `    ${lines.length - shown.length} more lines`]])]),
    ...(busy === undefined ? [] : sentence(model, busy, ' ', 'caution')),
  ];
}

function sentence(model: LabModel, text: string, mark: Span, paint?: Paint): readonly Line[] {
  const lines = paragraph(text, widthOfPage(model) - 2, model.ascii);
  return lines.map((line, i) => {
    const painted =
      paint === undefined
        ? line
        : line.map((span): Span => (typeof span === 'string' ? [paint, span] : span));
    return indented([i === 0 ? mark : ' ', ' ', ...painted]);
  });
}

/** A command as users can type it, with a mark before it. */
export function commandLines(
  model: LabModel,
  text: string,
  paint?: Paint,
  mark: Span = ' ',
): readonly Line[] {
  const width = widthOfPage(model) - 2;
  return shellLines(text, width)
    .flatMap((line) => wrapWhole(safe(line, model.ascii), width))
    .map((line, i) => indented([i === 0 ? mark : ' ', ' ', paint === undefined ? line : [paint, line]]));
}
