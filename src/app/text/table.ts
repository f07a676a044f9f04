import type { Style } from '../../lib/style.ts';
import { countCells } from '../../lib/cells.ts';
import { escapeControls } from '../../lib/controls.ts';

/** A cell of a table: its text, and the colour that it gets after it has been padded. */
export type TableCell = string | { readonly text: string; readonly paint: keyof Style };

/**
 * Formats a table. Each column is as wide as its widest cell. There are two spaces between columns, and no spaces at
 * the end of a line. `right`: the columns that are aligned to the right. The head is dim. Control characters are escaped.
 */
export function table(
  head: readonly string[],
  rows: readonly (readonly TableCell[])[],
  style: Style,
  right: readonly number[] = [],
): string {
  const texts = [head, ...rows].map((row) => row.map(textOf));
  const widths = head.map((_, i) => texts.reduce((max, row) => Math.max(max, countCells(row[i] ?? '')), 0));
  const line = (cells: readonly TableCell[], paint?: keyof Style): string =>
    cells
      .map((cell, i) => {
        const last = i === cells.length - 1;
        const padded = pad(textOf(cell), widths[i] ?? 0, right.includes(i), last);
        const painted = typeof cell === 'string' ? paint : cell.paint;
        return painted === undefined ? padded : style[painted](padded);
      })
      .join('  ')
      .trimEnd();
  return [line(head, 'dim'), ...rows.map((row) => line(row))].join('\n');
}

function textOf(cell: TableCell): string {
  return escapeControls(typeof cell === 'string' ? cell : cell.text);
}

function pad(text: string, width: number, right: boolean, last: boolean): string {
  const blanks = ' '.repeat(Math.max(0, width - countCells(text)));
  if (right) return blanks + text;
  return last ? text : text + blanks;
}
