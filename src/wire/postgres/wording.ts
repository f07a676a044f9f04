import { escapeControls } from '../../lib/controls.ts';
import { isPgSpace, splitPgTokens } from './tokens.ts';

/** A statement on one line, without passwords and control characters. */
export interface PgWording {
  readonly text: string;
  /** See `Commit.pattern`. */
  readonly pattern: string;
}

const quoted = /^(?:e?'|\$[^\d$]?[^$]*\$)/i;
/** In the body of a `DO`, a connection string or a URL. */
const innerPassword = /(password(?:\s*=|(?=\s*e?['$\\]))|:\/\/[^\s:/@]*:(?=[^\s/@]*@))[^]*/i;

/** `isCut`: the statement is longer than `sql`. */
export function wordPgStatement(
  sql: string,
  hasEscapes: boolean,
  isCut: boolean,
  maxLength = 4000,
): PgWording {
  let [text, pattern, previous] = ['', '', ''];
  let isSecret = false;
  for (const token of splitPgTokens(sql, hasEscapes)) {
    const isText = quoted.test(token);
    const isSpace = isPgSpace(token);
    const open = isText && isSecret ? "'…'" : token.replace(innerPassword, '$1…');
    const shown = escapeControls(open.replaceAll(/\s+/g, ' '));
    // Two spaces mark the end of a line comment for `listStatementComments`.
    text += token.startsWith('--') ? `${shown.trimEnd()} ` : shown;
    if (text.length > maxLength) break;
    const isConstant = /^(?:null|true|false)$/i.test(token) && /^[(,=[]$/.test(previous);
    // Comments often hold the id of a request.
    pattern += isText || isConstant || /^(?:\d|--|\/\*)/.test(token) ? '*' : shown;
    if (isSpace) continue;
    isSecret = /^"?password"?$/i.test(token) || (isSecret && (isText || /^[=u&]$/i.test(token)));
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
