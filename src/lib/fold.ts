import { countCells } from './cells.ts';
import { escapeInLines } from './controls.ts';

/** Longer lines are hard to read. */
const maxTextWidth = 96;

/** The width of text in a terminal with `columns` columns. These are undefined or 0 if there is no terminal. */
export function textWidth(columns: number | undefined): number {
  return columns === undefined || columns <= 0 ? 80 : Math.min(maxTextWidth, Math.max(40, columns));
}

/**
 * Breaks text between words into lines of at most `width` cells, including `indent` blanks in front. A word that
 * is too long has its own line. A command in backquotes counts as one word, so that people can copy it.
 */
export function fold(text: string, width: number, indent = 0): readonly string[] {
  return foldWords(textWords(text), width, indent);
}

/** Like `fold`, for words that may contain blanks. */
export function foldWords(words: readonly string[], width: number, indent: number): readonly string[] {
  const lines = fillLines(words, width - indent, (word) => countCells(escapeInLines(word)));
  return lines.map((line) => ' '.repeat(indent) + line.join(' '));
}

/** The words of a text; a command in backquotes is one word. */
export function textWords(text: string): readonly string[] {
  // A blank is outside of backquotes if an even number of backquotes follows it.
  return text.split(/ (?=(?:[^`]*`[^`]*`)*[^`]*$)/);
}

/** Puts as many words into each line as fit, with a blank between two. */
export function fillLines<Word>(
  words: readonly Word[],
  width: number,
  widthOf: (word: Word) => number,
): readonly (readonly Word[])[] {
  const lines: Word[][] = [[]];
  let used = 0;
  for (const word of words) {
    const needed = widthOf(word);
    if (used > 0 && used + 1 + needed > width) {
      lines.push([]);
      used = 0;
    }
    lines.at(-1)!.push(word);
    used += needed + (used > 0 ? 1 : 0);
  }
  return lines;
}

/** Folds one line, and gives the new lines below it the same indent. */
export function foldLine(line: string, width: number): readonly string[] {
  const text = line.trimStart();
  return fold(text, width, line.length - text.length);
}
