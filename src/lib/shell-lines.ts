import { countCells, takeCells } from './cells.ts';

/**
 * Breaks a command line into lines of at most `width` cells, where that is possible. They can be copied into a
 * shell as they are: a line ends between two words, with a backslash, or inside a quoted expression or quoted SQL,
 * where a new line means the same as a blank.
 */
export function shellLines(command: string, width: number): readonly string[] {
  const lines: string[] = [];
  const breakable = findBreakableQuote(command);
  for (const typed of command.split('\n')) {
    let rest = typed;
    while (countCells(rest) > width) {
      const end = findBreak(rest, takeCells(rest, width).length, findOpenQuote(lines), breakable);
      if (end === null) break;
      lines.push(end.line);
      rest = `  ${rest.slice(end.at).trimStart()}`;
    }
    lines.push(rest);
  }
  return lines;
}

interface Break {
  readonly line: string;
  /** Where the next line begins. */
  readonly at: number;
}

/** The last offset where the line may end, if possible before an option or after a statement; null if there is none. */
function findBreak(text: string, width: number, open: string, breakable: string | null): Break | null {
  let quote = open;
  let found: Break | null = null;
  let beforeOption: Break | null = null;
  let afterStatement: Break | null = null;
  for (let i = 0; i < Math.min(text.length, width + 1); i += 1) {
    const char = text[i]!;
    // Blanks before the text are its indent.
    if (char === ' ' && text.slice(0, i).trim() !== '') {
      if (quote === '' && i + 2 <= width) {
        found = { line: `${text.slice(0, i)} \\`, at: i };
        if (text[i + 1] === '-') beforeOption = found;
      }
      if (quote === breakable) {
        found = { line: text.slice(0, i), at: i };
        if (quote === '"' && text[i - 1] === ';') afterStatement = found;
      }
    } else quote = quoteAfter(quote, char);
  }
  return (quote === '' ? beforeOption : null) ?? afterStatement ?? found;
}

/** The quote that is still open after these lines, or '' if there is none. */
function findOpenQuote(lines: readonly string[]): string {
  let quote = '';
  for (const char of lines.join('\n')) quote = quoteAfter(quote, char);
  return quote;
}

/** The open quotes after one more character. `"'` is a text of SQL inside the double quotes of the shell. */
function quoteAfter(open: string, char: string): string {
  if (open === '') return char === "'" || char === '"' ? char : '';
  if (char === open[0]) return '';
  if (char === "'") return open === '"' ? `"'` : '"';
  return open;
}

/**
 * The quote in which a blank may become a new line: that of an expression, or of SQL without comments and quoted
 * names. In a value, a new line would change the value.
 */
function findBreakableQuote(command: string): string | null {
  if (/^expect\s/.test(command)) return "'";
  const [, sql] = /^(?:! |expect-exit \d+ -- )?sql "([^"\\]*)"[^"]*$/.exec(command) ?? [];
  return sql === undefined || /--|[[`]/.test(sql) ? null : '"';
}
