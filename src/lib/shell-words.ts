import { controls, hasControls } from './controls.ts';

/** A word of a command line, and its span in the line. */
export interface Word {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

export type Split =
  | { readonly type: 'words'; readonly words: readonly Word[] }
  /** The line ends inside a quote or after a backslash, so its last word is incomplete. */
  | { readonly type: 'open'; readonly words: readonly Word[]; readonly waitsFor: '"' | "'" | '\\' }
  /** A character that is special in a shell, but not supported here. */
  | { readonly type: 'operator'; readonly at: number; readonly operator: string };

const blank = /[ \t\r\n]/;
const operators = '|&;<>()`';

/**
 * Splits a line as sh does: blanks, single and double quotes, backslashes, comments. Nothing is expanded: `$` and `*`
 * are ordinary characters.
 */
export function splitWords(line: string): Split {
  const words: Word[] = [];
  let at = 0;
  while (at < line.length) {
    const char = line[at]!;
    if (blank.test(char) || line.startsWith('\\\n', at)) {
      at += 1;
      continue;
    }
    if (char === '#') break;
    const read = readEscaped(line, at) ?? readWord(line, at);
    if (read.type === 'operator') return read;
    words.push({ text: read.text, from: at, to: read.to });
    if (read.type === 'open') return { type: 'open', words, waitsFor: read.waitsFor };
    at = read.to;
  }
  return { type: 'words', words };
}

type Read =
  | { readonly type: 'word'; readonly text: string; readonly to: number }
  | { readonly type: 'open'; readonly text: string; readonly to: number; readonly waitsFor: '"' | "'" | '\\' }
  | { readonly type: 'operator'; readonly at: number; readonly operator: string };

function readWord(line: string, from: number): Read {
  let text = '';
  let at = from;
  let quote: '"' | "'" | null = null;
  for (; at < line.length; at += 1) {
    const char = line[at]!;
    if (char === quote) quote = null;
    else if (quote === "'") text += char;
    else if (char === '\\') {
      at += 1;
      if (at >= line.length) return { type: 'open', text, to: line.length, waitsFor: '\\' };
      if (line[at] === '\n') continue;
      // Within double quotes, a backslash escapes only characters that are special there.
      text += quote === '"' && !'"\\$`'.includes(line[at]!) ? `\\${line[at]}` : line[at]!;
    } else if (quote === '"') text += char;
    else if (char === '"' || char === "'") quote = char;
    else if (blank.test(char)) break;
    else if (operators.includes(char)) return { type: 'operator', at, operator: char };
    else text += char;
  }
  return quote === null ? { type: 'word', text, to: at } : { type: 'open', text, to: at, waitsFor: quote };
}

/** Reads only the `$'…'` that `quoteWord` writes for control characters. Any other `$` is an ordinary character. */
function readEscaped(line: string, from: number): Read | null {
  if (line[from] !== '$') return null;
  const [whole, body] = /^\$'([^']*)'(?=\s|$)/.exec(line.slice(from)) ?? [];
  if (whole === undefined || body === undefined) return null;
  try {
    const text = body.replaceAll(/(?:\\[0-3][0-7]{2})+/g, (bytes) =>
      decodeURIComponent(
        bytes.replaceAll(
          /\\\d+/g,
          (byte) => `%${Number.parseInt(byte.slice(1), 8).toString(16).padStart(2, '0')}`,
        ),
      ),
    );
    return quoteWord(text) === whole ? { type: 'word', text, to: from + whole.length } : null;
  } catch {
    // The bytes are no UTF-8.
    return null;
  }
}

/** The UTF-8 bytes of a character, as `printf` and `$'…'` read them: `\033`. */
export function toOctalBytes(char: string): string {
  const bytes =
    char < '\u0080'
      ? [char.charCodeAt(0)]
      : encodeURIComponent(char)
          .split('%')
          .slice(1)
          .map((hex) => Number.parseInt(hex, 16));
  return bytes.map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

/** Quotes a word for a shell, but only if it needs quotes. A word with control characters becomes `$'a\033'`. */
export function quoteWord(text: string): string {
  if (!hasControls(text)) return quoteLiterally(text);
  return `$'${text.replaceAll(/['\\`]/g, toOctalBytes).replace(controls, toOctalBytes)}'`;
}

/** Like `quoteWord`, but control characters stay as they are, so the result is not fit for a terminal. */
export function quoteLiterally(text: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** A line of the shell that runs `line` in a folder. */
export function addFolder(folder: string, line: string): string {
  return `cd ${quoteLiterally(folder)} || exit; ${line}`;
}

/** Undoes `addFolder`, for a name that has to be the same on each machine. */
export function dropFolder(line: string): string {
  return line.replace(/^cd '?\/.*? \|\| exit; /s, '');
}
