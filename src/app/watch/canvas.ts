import { splitCells, spanText, type Line, type Paint, type Span } from '../text/line.ts';

/** A grid of cells to draw on. Later text covers earlier text, and text outside the grid is left out. */
export class Canvas {
  readonly columns: number;
  /** The second cell of a wide character is empty. */
  readonly #chars: string[][];
  readonly #paints: (Paint | null)[][];

  constructor(columns: number, rows: number) {
    this.columns = columns;
    this.#chars = Array.from({ length: rows }, () => ' '.repeat(columns).split(''));
    this.#paints = this.#chars.map((row) => row.map(() => null));
  }

  write(x: number, y: number, line: Line): void {
    const [chars, paints] = [this.#chars[y], this.#paints[y]!];
    if (chars === undefined || x < 0) return;
    // Half of a wide character cannot stay.
    if (chars[x] === '') chars[x - 1] = ' ';
    let at = x;
    for (const span of line) {
      for (const char of splitCells(spanText(span))) {
        if (at >= this.columns) {
          if (char === '') chars[this.columns - 1] = ' ';
          return;
        }
        chars[at] = char;
        paints[at] = typeof span === 'string' ? null : span[0];
        at += 1;
      }
    }
    if (chars[at] === '') chars[at] = ' ';
  }

  lines(): readonly Line[] {
    return this.#chars.map((chars, y) => {
      const paints = this.#paints[y]!;
      const spans: Span[] = [];
      for (let [from, to] = [0, 1]; to <= chars.length; to += 1) {
        const paint = paints[from]!;
        if (paints[to] === paint) continue;
        const text = chars.slice(from, to).join('');
        spans.push(paint === null ? text : [paint, text]);
        from = to;
      }
      return spans;
    });
  }
}
