/** How the readers of SQL show statements and their parameters to users. */
import { escapeControls, hasControls } from '../lib/controls.ts';
import { hash48 } from '../lib/hash.ts';
import { spellValues } from '../statements/commit-values.ts';

/** A statement on one line, without passwords and control characters. */
export interface Wording {
  readonly text: string;
  /** See `Commit.pattern`. */
  readonly pattern: string;
}

export interface WordingDialect {
  isText(token: string): boolean;
  /** White space, or a comment. */
  isSpace(token: string): boolean;
  /** For a token that begins with a digit. */
  isName?(token: string): boolean;
}

export const unknownWording: Wording = {
  text: '(a request without a text)',
  pattern: '(a request without a text)',
};

/** In the body of a `DO`, a connection string or a URL. */
const innerPassword = /(password(?:\s*=|(?=\s*e?['$\\]))|:\/\/[^\s:/@]*:(?=[^\s/@]*@))[^]*/i;

/** `isCut`: the statement has more tokens. */
export function wordTokens(
  tokens: Iterable<string>,
  dialect: WordingDialect,
  isCut: boolean,
  maxLength = 4000,
): Wording {
  let [text, pattern, previous] = ['', '', ''];
  let isSecret = false;
  for (const token of tokens) {
    const isText = dialect.isText(token);
    const isSpace = dialect.isSpace(token);
    const open = isText && isSecret ? "'…'" : token.replace(innerPassword, '$1…');
    const shown = escapeControls(open.replaceAll(/\s+/g, ' '));
    // Two spaces mark the end of a line comment for `listStatementComments`.
    text += /^(?:--|#)/.test(token) && isSpace ? `${shown.trimEnd()} ` : shown;
    if (text.length > maxLength) break;
    const isConstant = /^\d/.test(token)
      ? dialect.isName?.(token) !== true
      : /^(?:null|true|false)$/i.test(token) && /^[(,=[]$/.test(previous);
    // Comments often hold the id of a request.
    pattern += isText || isConstant || (isSpace ? /^\S/ : /^\/\*/).test(token) ? '*' : shown;
    if (isSpace) continue;
    isSecret =
      /^["`]?password["`]?$|^identified$/i.test(token) ||
      (isSecret && (isText || /^(?:[=u&(]|by)$/i.test(token)));
    previous = token;
  }
  if (!isCut && text.length <= maxLength) return { text: text.trim(), pattern: foldLists(pattern) };
  const start = text.slice(0, maxLength).trim().toWellFormed();
  // The place of the cut depends on the values, so the pattern ends well before it.
  const stable = foldLists(pattern)
    .slice(0, maxLength / 4)
    .replace(/(?<=\(\*\)),[ (*,]*$|[\uD800-\uDBFF]$/, '');
  return { text: `${start}…`, pattern: foldLists(`${stable}*`) };
}

/** The sign of a value, the length of a list and the number of rows are not part of a pattern. */
function foldLists(pattern: string): string {
  return pattern
    .replaceAll(/(?<![\w)"\]])-\*/g, '*')
    .replaceAll(/\*(?:[ ,]*\*)+/g, '*')
    .replaceAll(/\(\*\)(?: ?, ?\(\*\))+/g, '(*)')
    .trim()
    .replace(/^\* (?=.)/, '');
}

/** The parameters of such a statement stay hidden. A SELECT's columns do not count, because an ORM lists them all. */
export function mayBindSecret(pattern: string): boolean {
  return /passw|secret|token|crypt/i.test(pattern.replace(/^select [^$]*? from /i, ''));
}

/** A hash stands for a parameter that may be secret. Small numbers stay, so that a shifted id shows as such. */
export function hideParameter(value: string): string {
  return /^'?(?:\d{1,3}|0x0+\w{1,3})'?$/.test(value) ? value : `0x${hash48(spellValues(value)).toString(16)}`;
}

/** A parameter as a literal. If it `mayBeBinary` and `text` does not look like one, it appears as its bytes. */
export function quoteParameter(bytes: Uint8Array, text: string, mayBeBinary: boolean): string {
  if (mayBeBinary && (bytes.some((byte) => byte < 32) || hasControls(text) || text.includes('\uFFFD')))
    return `0x${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}`;
  return `'${escapeControls(text.replaceAll(/\s/g, ' '))}'`;
}
