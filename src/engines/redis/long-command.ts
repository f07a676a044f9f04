/** Reads a command of a file that is too long for the memory, such as a SET of a large value. */
import type { DumpRange } from '../../cluster/client/dumps/contract.ts';
import type { DumpCursor } from '../../cluster/client/dumps/cursor.ts';
import { splitCliLine } from '../../wire/resp/command-text.ts';

export interface LongLine {
  readonly name: string;
  /** The command in RESP. */
  encode(): Iterable<string>;
}

/** A place inside a word, and outside an escape such as `\x41`. */
const safeCut = /(?<=[^\\]{2}[^ \t\r"'\\])|(?<=[^ \t\r"'\\])(?=\\)/g;

/** Moves past an array of bulk strings. Returns the first one, or null if the array is invalid or cut off. */
export function skipRespCommand(cursor: DumpCursor): string | null {
  const takeNumber = (line: RegExp): number => {
    const [text = '', digits] = line.exec(cursor.peek()) ?? [];
    cursor.at += text.length;
    return Number(digits);
  };
  let name: string | null = null;
  for (let left = takeNumber(/^\*(\d+)\r\n/); left > 0; left -= 1) {
    const length = takeNumber(/^\$(\d+)\r\n/);
    if (Number.isNaN(length)) return null;
    name ??= cursor.peek().slice(0, length);
    cursor.at += length;
    if (!cursor.peek().startsWith('\r\n')) return null;
    cursor.at += 2;
  }
  return name;
}

/** Null if the quotes are not balanced. RESP has the lengths in front, so this takes a pass of its own to find them. */
export function measureLongLine(line: DumpRange, pieceBytes = 2 ** 13): LongLine | null {
  /** For each piece, the bytes that its last word gains in later ones. */
  const gains: number[] = [];
  let [name, count, last] = ['', 0, 0];
  for (const parts of listWordParts(line, pieceBytes)) {
    if (parts === null) return null;
    gains.push(0);
    gains[last]! += parts[0]!.length;
    if (count === 0) name = parts[1]!;
    if (parts.length > 1) [count, last] = [count + parts.length - 1, gains.length - 1];
  }
  return { name, encode: () => encodeParts(listWordParts(line, pieceBytes), count, gains) };
}

function* encodeParts(
  pieces: Iterable<readonly string[] | null>,
  count: number,
  gains: readonly number[],
): Generator<string> {
  yield `*${count}`;
  let piece = 0;
  for (const parts of pieces) {
    const measure = (i: number): number => parts![i]!.length + (i === parts!.length - 1 ? gains[piece]! : 0);
    yield parts!.map((part, i) => (i === 0 ? part : `\r\n$${measure(i)}\r\n${part}`)).join('');
    piece += 1;
  }
  yield '\r\n';
}

/** The words of each piece. The first one continues the last word of the piece before, and is empty in the first piece. */
function* listWordParts(
  { file, at, end }: DumpRange,
  pieceBytes: number,
): Generator<readonly string[] | null, void, void> {
  // The letter stands for the word so far, after the quote that is still open.
  for (let [from, before, size] = [at, 'x ', pieceBytes]; from < end;) {
    const window = file.read(from, Math.min(end, from + 2 * size));
    safeCut.lastIndex = size;
    const cut = from + window.length === end ? window.length : safeCut.exec(window)?.index;
    size = cut === undefined ? 2 * size : pieceBytes;
    if (cut === undefined) continue;
    from += cut;
    const text = before + window.slice(0, cut);
    let [words, quote]: [readonly string[] | null, string] = [null, ''];
    for (quote of from === end ? [''] : ['', '"', "'"])
      if ((words = splitCliLine(text + quote)) !== null) break;
    if (words === null) return yield null;
    yield words.with(0, words[0]!.slice(1));
    before = `${quote}x`;
  }
}
