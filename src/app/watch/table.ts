import { clip, fit, widthOf, widthOfLine, type Line, type Span, spanText } from '../text/line.ts';

export interface Column<T> {
  readonly title: string;
  /** Aligns the column to the right. */
  readonly right?: true;
  /** The width in characters. If absent, the column is as wide as its widest entry. */
  readonly width?: number;
  cell(row: T): Span;
}

/** Formats a line of titles and a line for each row. Two blanks separate columns, because a title can contain one. */
export function tableLines<T>(columns: readonly Column<T>[], rows: readonly T[], mark: string): Line[] {
  const cells = rows.map((row) => columns.map((column) => column.cell(row)));
  const widths = columns.map(
    (column, i) =>
      column.width ?? Math.max(widthOf(column.title), ...cells.map((row) => widthOf(spanText(row[i]!)))),
  );
  const line = (spans: readonly Span[]): Line =>
    spans.flatMap((span, i): Span[] => {
      const { right } = columns[i]!;
      // The last column needs no padding.
      const fitted =
        i === columns.length - 1 && !right
          ? clip(spanText(span), widths[i]!, mark)
          : fit(spanText(span), widths[i]!, mark, right);
      const gap = i === 0 ? '' : columns[i - 1]!.title === ' ' ? ' ' : '  ';
      return [gap, typeof span === 'string' ? fitted : [span[0], fitted]];
    });
  return [line(columns.map(({ title }): Span => ['dim', title])), ...cells.map(line)];
}

/** The width of the columns, including the gaps between them. */
export function widthOfColumns<T>(columns: readonly Column<T>[], rows: readonly T[], mark: string): number {
  const lines = tableLines(columns, rows, mark);
  return Math.max(...lines.map(widthOfLine));
}
