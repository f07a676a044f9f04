/**
 * Finds the end of a statement or a comment of hundreds of megabytes, such as one INSERT with all rows of a table. Each
 * piece of the file gets, in front of it, a short stand-in for the token that the piece before has cut.
 */
import { SqlLexer, type SqlLexicon } from '../../../lib/sql/lexer.ts';
import { scanStatement, type SqlGrammar, type SqlSpan, type StatementPart } from '../../../lib/sql/split.ts';
import type { DumpText } from './contract.ts';
import { windowBytes } from './text.ts';

/** The last characters of a piece may mean something else together with the next ones. No keyword is longer. */
const unsureChars = 32;

/** The characters that can close a token, or keep it open. */
const signs = '\'"`\\$*/';

/** Returns the index in `window` at which to go on, or undefined. `offset` turns an index near the end into one of the file. */
type ScanPiece = (window: string, sure: number, offset: number) => number | undefined;

/** All results are indexes in the file. */
export function scanLongStatement(
  file: DumpText,
  at: number,
  grammar: SqlGrammar,
  delimiter: string,
  pieceBytes = windowBytes,
): Pick<SqlSpan, 'to' | 'end' | 'backslash'> {
  const found = { to: at, end: at, backslash: -1 };
  const part: StatementPart = { sure: 0 };
  scanInPieces(file, at, grammar.lexicon, pieceBytes, (window, sure, offset) => {
    [part.sure, part.stoppedAt] = [sure, undefined];
    const { from, to, end, backslash } = scanStatement(window, 0, grammar, { delimiter, part });
    if (from < to) found.to = offset + to;
    if (backslash !== -1 && found.backslash === -1) found.backslash = offset + backslash;
    found.end = offset + end;
    return part.stoppedAt;
  });
  return found;
}

export function scanLongComment(
  file: DumpText,
  at: number,
  lexicon: SqlLexicon,
  pieceBytes = windowBytes,
): Pick<SqlLexer, 'end' | 'isCut'> {
  let found = { end: at, isCut: false };
  scanInPieces(file, at, lexicon, pieceBytes, (window, sure, offset) => {
    const lexer = new SqlLexer(window, lexicon);
    lexer.next();
    found = { end: offset + lexer.end, isCut: lexer.isCut };
    return lexer.end < sure ? undefined : 0;
  });
  return found;
}

function scanInPieces(
  file: DumpText,
  at: number,
  lexicon: SqlLexicon,
  pieceBytes: number,
  scan: ScanPiece,
): void {
  for (let [carried, next] = ['', at]; ;) {
    const offset = next - carried.length;
    const window = carried + file.read(next, next + Math.max(pieceBytes, carried.length));
    next = offset + window.length;
    const sure = next < file.length ? window.length - unsureChars : Infinity;
    const rest = scan(window, sure, offset);
    if (rest === undefined) return;
    carried = shortenToken(window.slice(rest), sure - rest, lexicon);
  }
}

/** Drops the middle of the first token, before `sure`. The lexer ends the result at the same place. */
function shortenToken(text: string, sure: number, lexicon: SqlLexicon): string {
  const lexer = new SqlLexer(text, lexicon);
  lexer.next();
  const { kind, end } = lexer;
  const opener = (kind === 'string' ? /^(?:\$[^$]*\$|[eE]?.)/ : /^(?:\/\*M?!|\/\*|--|[^])/).exec(text)![0];
  let from = Math.min(sure, end - opener.length);
  while (from > opener.length && signs.includes(text[from - 1]!)) from -= 1;
  if (from <= opener.length + unsureChars) return text;
  const nested = opener === '/*' ? countOpenComments(text.slice(opener.length, from)) : 0;
  const filler = kind === 'space' || kind === 'comment' ? ' ' : '0';
  return opener + filler + '/* '.repeat(nested) + text.slice(from);
}

function countOpenComments(text: string): number {
  return (text.match(/\/\*|\*\//g) ?? []).reduce((depth, mark) => depth + (mark === '/*' ? 1 : -1), 0);
}
