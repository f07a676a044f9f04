/**
 * Reads a command of a file that is too long for the memory, such as a SET of a large value. A command in RESP is only skipped. A
 * line in the syntax of redis-cli must be converted to RESP, so it is cut into *pieces*, and each is split into words.
 * A piece may end inside a word or a quote. A placeholder letter `x` then stands for the missing part, so that the usual
 * splitter can take the piece, and is removed afterwards:
 *
 *     line        SET k "aaa   |   bbb"
 *     split as    x SET k "aaax"   "xbbb"
 *     parts       '', SET, k, aaa   bbb       the first part of a piece continues the last word of the piece before
 */
import type { DumpRange } from '../../cluster/init/dumps/contract.ts';
import type { DumpCursor } from '../../cluster/init/dumps/cursor.ts';
import { splitCliLine } from '../../wire/resp/command-text.ts';

export interface LongLine {
  readonly name: string;
  /** The command in RESP. */
  encode(): Iterable<string>;
}

interface LinePiece {
  readonly words: readonly string[] | null;
  readonly bytes: number;
  /** The text to put before the next piece: the placeholder, after the quote that is still open. */
  readonly next: string;
}

/** The number of neighbouring places at which `cutPiece` tries to cut. An escape has at most four characters. */
const maxCuts = 8;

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
  /** For each piece, the number of bytes by which its last word goes on in later pieces. */
  const gains: number[] = [];
  let name = '';
  let count = 0;
  let pieceOfLastWord = 0;
  for (const parts of listWordParts(line, pieceBytes)) {
    if (parts === null) return null;
    gains.push(0);
    gains[pieceOfLastWord]! += parts[0]!.length;
    if (count === 0) name = parts[1]!;
    if (parts.length > 1) {
      count += parts.length - 1;
      pieceOfLastWord = gains.length - 1;
    }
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
  let from = at;
  let before = 'x ';
  while (from < end) {
    const window = file.read(from, Math.min(end, from + pieceBytes + maxCuts));
    const isLast = from + window.length === end;
    const piece: LinePiece | null = isLast
      ? { words: splitCliLine(before + window), bytes: window.length, next: '' }
      : cutPiece(before, window);
    // The first word loses its placeholder.
    yield piece?.words?.with(0, piece.words[0]!.slice(1)) ?? null;
    if (piece === null) return;
    from += piece.bytes;
    before = piece.next;
  }
}

/** Cuts near the end of the window, but not inside an escape or right after a closing quote. Null if the line is invalid. */
function cutPiece(before: string, window: string): LinePiece | null {
  for (let bytes = window.length - 1; bytes >= window.length - maxCuts; bytes -= 1) {
    const text = before + window.slice(0, bytes);
    let backslashes = 0;
    while (text.at(-1 - backslashes) === '\\') backslashes += 1;
    const cutsEscape =
      backslashes % 2 === 1 ||
      (backslashes > 0 && window[bytes] === "'") ||
      (/\\x.?$/.test(text.slice(-3)) && /[\da-f]/i.test(window[bytes]!));
    if (cutsEscape) continue;

    // Find out which quote is open at the cut, by trying to close each. The letter stands for the rest of the word.
    for (const quote of ['', '"', "'"]) {
      const words = splitCliLine(`${text}x${quote}`);
      if (words === null) continue;
      const isBetweenWords = quote === '' && /[ \t\r]/.test(text.at(-1)!);
      if (isBetweenWords) return { words: words.slice(0, -1), bytes, next: 'x ' };
      return { words: [...words.slice(0, -1), words.at(-1)!.slice(0, -1)], bytes, next: `${quote}x` };
    }
  }
  return null;
}
