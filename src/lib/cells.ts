import { eastAsianWidth } from 'get-east-asian-width';

/** Latin letters and the signs that replab itself prints. Each takes one cell. */
const narrow = /^[ -~\u00A0-\u00AC\u00AE-\u02FF\u2010-\u2027→]*$/;

let unicode: ReturnType<typeof loadUnicode> | undefined;

/** Most commands never need these, and a literal pattern would cost time at every start. */
function loadUnicode() {
  const [visible, emoji] = [
    String.raw`[^\p{DI}\p{Cc}\p{Cf}\p{Mn}\p{Me}]`,
    String.raw`^\p{Emoji}[\uFE0F\u20E3\p{EMod}]|^\p{RI}{2}|\u200D\p{ExtPict}`,
  ].map((source) => new RegExp(source, 'gu'));
  return { segmenter: new Intl.Segmenter(), visible: visible!, emoji: emoji! };
}

/** Each character as people see it, with its width. */
function* measure(text: string): Generator<readonly [string, number]> {
  const { segmenter, visible, emoji } = (unicode ??= loadUnicode());
  for (const { segment } of segmenter.segment(text)) {
    // The letters of a Korean syllable share its two cells.
    const chars: readonly string[] = segment.normalize().match(visible) ?? [];
    const cells = chars.reduce((sum, char) => sum + eastAsianWidth(char.codePointAt(0)!), 0);
    yield [segment, segment.search(emoji) >= 0 ? 2 : cells];
  }
}

/** The width of a text in cells of a terminal: two for `名` and for an emoji, none for a combining mark. */
export function countCells(text: string): number {
  if (narrow.test(text)) return text.length;
  let sum = 0;
  // The segmenter's time for each character grows with the length of its text, and a value can have megabytes.
  for (const [part] of text.matchAll(/.{1,1000}/gsu)) for (const [, cells] of measure(part)) sum += cells;
  return sum;
}

export function padCells(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - countCells(text)));
}

/** The longest start of a text that fits into `width` cells. It never ends inside a character. */
export function takeCells(text: string, width: number): string {
  // No real character has more units, but a text can have any number of invisible ones.
  const start = text.slice(0, 16 * (width + 1));
  if (narrow.test(start)) return start.slice(0, width);
  let taken = '';
  let used = 0;
  for (const [char, cells] of measure(start)) {
    used += cells;
    if (used > width) break;
    taken += char;
  }
  return taken;
}

/** Cuts a text into pieces of at most `width` cells. Only a character that is wider by itself exceeds that. */
export function splitByCells(text: string, width: number): readonly string[] {
  const pieces: string[] = [];
  for (let at = 0; at < text.length; at += pieces.at(-1)!.length)
    pieces.push(takeCells(text.slice(at), width) || String.fromCodePoint(text.codePointAt(at)!));
  return pieces;
}

/** The first `width` cells of a text, and `…` if there are more. */
export function shortenToCells(text: string, width: number): string {
  const start = takeCells(text, width);
  return start === text ? text : `${start}…`;
}
