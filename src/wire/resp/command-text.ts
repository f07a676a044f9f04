/** Reads a command that is already complete, from text with one character for each byte. */

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/**
 * Each pattern matches one word. Its groups are the text without quotes, in double quotes, and in single quotes.
 * White space is spelled out, because `\s` would also match the byte 0xA0, which is the second byte of à in UTF-8.
 */
const inlineWord = /(?:([^ \t-\r"']+)|"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')(?:[ \t-\r]+|$)/suy;
const cliWord =
  /(?:([^ \t\r"']*)(?:"([^"\\]*(?:\\[^][^"\\]*)*)"|'([^']*(?:(?<=\\)'[^']*)*)(?<!\\)')?)(?:[ \t\r]+|$)/y;

const countLine = /\*([1-9]\d*)\r\n/y;
const lengthLine = /\$(\d+)\r\n/y;

/** Splits an inline command into words. Quotes enclose a whole word; null if they do not. */
export function splitInline(line: string): readonly string[] | null {
  return splitWords(line.trimStart(), inlineWord);
}

/** Splits a line as redis-cli does, where a quote may also begin inside a word. Null if the quotes are not balanced. */
export function splitCliLine(line: string): readonly string[] | null {
  return splitWords(line, cliWord);
}

/** Reads the array of bulk strings at `from`, of any size, up to `end`. Null `words`: it is invalid or truncated. */
export function readCommandAt(
  text: string,
  from: number,
): { readonly words: readonly string[] | null; readonly end: number } {
  countLine.lastIndex = from;
  const count = countLine.exec(text);
  if (count === null) return { words: null, end: from };
  const words: string[] = [];
  let end = countLine.lastIndex;
  while (words.length < Number(count[1])) {
    lengthLine.lastIndex = end;
    const length = lengthLine.exec(text);
    if (length === null) return { words: null, end };
    end = lengthLine.lastIndex + Number(length[1]);
    if (!text.startsWith('\r\n', end)) return { words: null, end };
    words.push(text.slice(lengthLine.lastIndex, end));
    end += 2;
  }
  return { words, end };
}

function splitWords(text: string, word: RegExp): readonly string[] | null {
  const words: string[] = [];
  for (word.lastIndex = 0; word.lastIndex < text.length;) {
    const match = word.exec(text);
    if (match === null) return null;
    const [, bare = '', double, single] = match;
    words.push(bare + unquote(double, single));
  }
  return words;
}

/** The bytes that Redis reads from the text between double quotes, or else from that between single ones. */
function unquote(double: string | undefined, single = ''): string {
  if (double === undefined) return single.replaceAll("\\'", "'");
  return double.replaceAll(/\\x([0-9a-fA-F]{2})|\\(.)/gsu, (_, hex: string | undefined, other: string) =>
    hex === undefined ? (escapes[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
