/**
 * Formats an SQL statement for users. Its *wording* is its text on one line, without passwords and control characters, and
 * a pattern without values, which is the same for each use of the statement:
 *
 *     statement                              text                          pattern
 *     insert into t values (1), (-2)         the same                      insert into t values (*)
 *     alter role ann password 'x'            alter role ann password '…'   alter role ann password *
 */
import { escapeControls, hasControls } from '../lib/controls.ts';
import { hash48 } from '../lib/hash.ts';
import { spellValues } from '../statements/commit-values.ts';

export interface Wording {
  readonly text: string;
  /** See `Commit.pattern`. */
  readonly pattern: string;
}

export interface WordingDialect {
  /** A string literal. */
  isText(token: string): boolean;
  /** White space, or a comment. */
  isSpace(token: string): boolean;
  /** For a token that begins with a digit: it is a name, as MySQL allows, and no number. */
  isName?(token: string): boolean;
}

export const unknownWording: Wording = {
  text: '(a request without a text)',
  pattern: '(a request without a text)',
};

/** A password inside one token: in the body of a `DO`, a connection string or a URL. The rest of the token is hidden. */
const innerPassword = /(password(?:\s*=|(?=\s*e?['$\\]))|:\/\/[^\s:/@]*:(?=[^\s/@]*@))[^]*/i;

const passwordKeyword = /^["`]?password["`]?$|^identified$/i;
/** The tokens that can stand between that keyword and the password, as in `identified by '…'`. */
const passwordFiller = /^(?:[=u&(]|by)$/i;

/** `isCut`: the statement has more tokens. */
export function wordTokens(
  tokens: Iterable<string>,
  dialect: WordingDialect,
  isCut: boolean,
  maxLength = 4000,
): Wording {
  let text = '';
  let pattern = '';
  let previous = '';
  let expectsPassword = false;
  for (const token of tokens) {
    const isString = dialect.isText(token);
    const isSpace = dialect.isSpace(token);
    const redacted = isString && expectsPassword ? "'…'" : token.replace(innerPassword, '$1…');
    const shown = escapeControls(redacted.replaceAll(/\s+/g, ' '));

    // With the line break that follows, a line comment ends in two spaces. `listStatementComments` finds its end by them.
    const isLineComment = isSpace && /^(?:--|#)/.test(token);
    text += isLineComment ? `${shown.trimEnd()} ` : shown;
    if (text.length > maxLength) break;

    // Comments count as values, because they often hold the id of a request.
    const isComment = isSpace ? /^\S/.test(token) : token.startsWith('/*');
    pattern += isString || isComment || isConstant(token, previous, dialect) ? '*' : shown;
    if (isSpace) continue;

    expectsPassword =
      passwordKeyword.test(token) || (expectsPassword && (isString || passwordFiller.test(token)));
    previous = token;
  }
  if (!isCut && text.length <= maxLength) return { text: text.trim(), pattern: foldLists(pattern) };

  // Where the text is truncated depends on its values. So the pattern ends well before, and without half a row or character.
  const start = text.slice(0, maxLength).trim().toWellFormed();
  const stable = foldLists(pattern)
    .slice(0, maxLength / 4)
    .replace(/(?<=\(\*\)),[ (*,]*$|[\uD800-\uDBFF]$/, '');
  return { text: `${start}…`, pattern: foldLists(`${stable}*`) };
}

/** A number; or NULL, TRUE or FALSE in the place of a value, as in `x = null` but not in `x is null`. */
function isConstant(token: string, previous: string, dialect: WordingDialect): boolean {
  if (/^\d/.test(token)) return dialect.isName?.(token) !== true;
  return /^(?:null|true|false)$/i.test(token) && /^[(,=[]$/.test(previous);
}

/** Shortens `-*` and `*, *` to `*`, and `(*), (*)` to `(*)`. It also drops the `*` of a leading comment. */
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

/** A parameter as a literal. If it `mayBeBinary` and has unprintable characters, it appears in hex. */
export function quoteParameter(bytes: Uint8Array, text: string, mayBeBinary: boolean): string {
  if (mayBeBinary && (bytes.some((byte) => byte < 32) || hasControls(text) || text.includes('\uFFFD')))
    return `0x${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}`;
  return `'${escapeControls(text.replaceAll(/\s/g, ' '))}'`;
}
