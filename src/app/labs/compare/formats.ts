/** A comparison as text for a terminal, as Markdown and as CSV. */
import { countCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatCsv } from '../../../lib/csv.ts';
import { fold, textWidth } from '../../../lib/fold.ts';
import { plain, type Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import type { Comparison } from './describe.ts';
import { figureNames, measureWholeSpread } from './figures.ts';
import type { Sheet, SheetColumn } from './sheet.ts';

/** `width`: that of the terminal, if there is one. */
export function formatText(sheet: Sheet, style: Style, width: number | undefined): string {
  const story = fold(escapeControls(sheet.story), textWidth(width)).join('\n');
  const titleWidth = Math.max(...sheet.columns.map(({ title }) => title.length)) + 2;
  const meanings = sheet.columns.map(({ title, meaning }) => {
    const lines = fold(meaning, textWidth(width) - titleWidth);
    return lines
      .map((line, i) => style.dim(`${(i === 0 ? title : '').padEnd(titleWidth)}${line}`))
      .join('\n');
  });
  const notes = sheet.notes.map((note) => fold(escapeControls(note), textWidth(width) - 2).join('\n  '));
  return [story, formatTables(sheet, style, width), notes.join('\n'), meanings.join('\n')].join('\n\n');
}

/** Columns that do not fit the width continue in another table, which repeats the settings. */
export function formatTables(sheet: Sheet, style: Style, width = Infinity): string {
  const fits = (columns: readonly SheetColumn[]): boolean =>
    formatTable(sheet, columns, plain)
      .split('\n')
      .every((line) => countCells(line) < width);
  const groups: SheetColumn[][] = [];
  for (const column of sheet.columns) {
    const last = groups.at(-1);
    if (last !== undefined && fits([...last, column])) last.push(column);
    else groups.push([column]);
  }
  return groups.map((columns) => formatTable(sheet, columns, style)).join('\n\n');
}

function formatTable({ varied, settings }: Sheet, columns: readonly SheetColumn[], style: Style): string {
  const rows = settings.map((values, row) => [
    ...values.map((text) => ({ text, paint: 'bold' }) as const),
    ...columns.map(({ cells }) => {
      const { text, spread } = cells[row]!;
      return spread?.max === Infinity ? ({ text, paint: 'bad' } as const) : text;
    }),
  ]);
  return table([...varied, ...columns.map(({ title }) => title)], rows, style);
}

export function formatMarkdown({ story, varied, settings, columns, notes }: Sheet): string {
  const formatRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => escapeControls(cell).replaceAll(/[\\|<*_]/g, String.raw`\$&`)).join(' | ')} |`;
  const head = [...varied, ...columns.map(({ title }) => title)];
  const rows = settings.map((values, row) => [...values, ...columns.map(({ cells }) => cells[row]!.text)]);
  return [
    escapeControls(story),
    [head, head.map(() => '---'), ...rows].map(formatRow).join('\n'),
    ...notes.map(escapeControls),
    columns.map(({ title, meaning }) => `- **${title}**: ${meaning}`).join('\n'),
  ].join('\n\n');
}

/** One line for each row, with all figures. A figure that is not known is empty, and a downtime without an end is `Infinity`. */
export function formatFiguresAsCsv({ varied, rows }: Comparison): string {
  const parts = ['median', 'min', 'max'] as const;
  const figureTitles = figureNames.flatMap((name) => parts.map((part) => `${name}.${part}`));
  const lines = rows.map(({ choices, runs, misfit }) => {
    const spreads = figureNames.map((name) => measureWholeSpread(runs, name));
    return [
      ...choices.map(({ text }) => text),
      String(runs.length),
      ...spreads.flatMap((spread) => parts.map((part) => String(spread?.[part] ?? ''))),
      runs.some(({ converged }) => converged === null) || runs.length === 0
        ? ''
        : String(runs.filter(({ converged }) => converged).length),
      misfit ?? '',
    ];
  });
  return formatCsv([[...varied, 'runs', ...figureTitles, 'convergedRuns', 'notApplicable'], ...lines]);
}
