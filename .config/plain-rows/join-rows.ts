/*
 * Ink draws a frame on a grid with one object for each cell, 12,000 of them at 200×60, and then turns the grid back into text.
 * That is needed only where texts overlap or have wide characters. In all other frames, a row is its texts with blanks between
 * them: `ab` at column 0 and `cd` at column 4 give `ab  cd`.
 */
import { narrowSigns } from '../../src/app/text/line.ts';

/** What Ink has collected for one frame. */
interface Frame {
  readonly height: number;
  readonly operations: readonly (Write | { readonly type: 'clip' | 'unclip' })[];
}

interface Write {
  readonly type: 'write';
  readonly x: number;
  readonly y: number;
  readonly text: string;
  /** These add the styles of a `Text`. */
  readonly transformers: readonly ((line: string, index: number) => string)[];
}

// oxlint-disable-next-line no-control-regex -- A style begins with ESC.
const styleCodes = /\u001B\[[\d;]*m/g;

/** The text of a frame, or null if it needs Ink's grid. */
export function joinRows({ height, operations }: Frame): { output: string; height: number } | null {
  const rows = Array.from({ length: height }, () => ({ text: '', width: 0 }));
  for (const operation of operations) {
    if (operation.type !== 'write') return null;
    const styled = operation.transformers.reduce((line, transform) => transform(line, 0), operation.text);
    const visible = styled.replace(styleCodes, '');
    if (!narrowSigns.test(visible)) return null;

    const row = rows[operation.y];
    if (row === undefined) continue;
    if (operation.x < row.width) return null;
    row.text += ' '.repeat(operation.x - row.width) + styled;
    row.width = operation.x + visible.length;
  }
  return { output: rows.map(({ text }) => text.trimEnd()).join('\n'), height };
}
