/**
 * Finds the end of a statement or a comment of hundreds of megabytes, such as one INSERT with all rows of a table.
 *
 * The file is scanned in pieces, and the lexer keeps no state between them. So if a piece ends inside a token, that token is
 * carried over in front of the next piece. The token itself may be huge, so its middle is dropped first:
 *
 *     the piece ends with   'aaaa…(100 KiB)…aaaz      the next one begins with   '0aaaz      and the lexer is again in a string
 */
import { describeDepth, inputLimits } from '../../../lib/input-limits.ts';
import { SqlLexer, type SqlLexicon } from '../../../lib/sql/lexer.ts';
import { scanStatement, type SqlGrammar, type SqlSpan, type StatementPart } from '../../../lib/sql/split.ts';
import { DumpLimitError, type DumpText } from './contract.ts';
import { windowBytes } from './text.ts';

/** So many characters at the end of a piece may mean something else with the next ones. No keyword is longer. */
const unsureChars = 32;

/**
 * Scans a window up to the index `sure`. Returns the index of the token to carry over, or undefined if it has found the end.
 * For an index after the carried token, adding `offset` gives the index in the file.
 */
type ScanPiece = (window: string, sure: number, offset: number) => number | undefined;

/** Returns indexes in the file: the last token's end (`to`), the delimiter (`end`), and the first `backslash` or -1. */
export function scanLongStatement(
  file: DumpText,
  at: number,
  grammar: SqlGrammar,
  delimiter: string,
  pieceBytes = windowBytes,
): Pick<SqlSpan, 'to' | 'end' | 'backslash'> & Pick<SqlLexer, 'isCut'> {
  const found = { to: at, end: at, backslash: -1, isCut: false };
  const visit = ({ isCut }: SqlLexer): void => void (found.isCut = isCut);
  const part: StatementPart = { sure: 0 };
  scanInPieces(file, at, grammar.lexicon, pieceBytes, (window, sure, offset) => {
    part.sure = sure;
    part.stoppedAt = undefined;
    const { from, to, end, backslash } = scanStatement(window, 0, grammar, { delimiter, part, visit });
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
    const lexer = readFirstToken(window, lexicon);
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
  let carried = '';
  let next = at;
  for (;;) {
    const offset = next - carried.length;
    const window = carried + file.read(next, next + Math.max(pieceBytes, carried.length));
    next = offset + window.length;
    const sure = next < file.length ? window.length - unsureChars : Infinity;
    const carryFrom = scan(window, sure, offset);
    if (carryFrom === undefined) return;
    carried = shortenToken(window.slice(carryFrom), sure - carryFrom, lexicon, at);
  }
}

/**
 * Drops the middle of the first token, before `sure`. It keeps the opener, such as `'` or `$tag$`, and enough of the
 * tail that the lexer still ends the token at the same character.
 */
function shortenToken(text: string, sure: number, lexicon: SqlLexicon, errorAt: number): string {
  const { kind, end } = readFirstToken(text, lexicon);
  const openerPattern = kind === 'string' ? /^(?:\$[^$]*\$|[eE]?.)/ : /^(?:\/\*M?!|\/\*|--|[^])/;
  const opener = openerPattern.exec(text)![0];

  // Choose where the tail begins. In a dialect with nested comments, count the inner ones that are open there.
  const wanted = Math.min(sure, end - opener.length);
  const nests = opener === '/*' && readFirstToken('/* /* */', lexicon).isCut;
  const [start, nested] = nests ? followNesting(text, wanted) : [wanted, 0];

  // The tail must not begin inside an escape or a doubled quote. There, a closing quote would not end the string.
  const quote = /['"`]$/.exec(opener)?.[0];
  const cutsPair = (at: number): boolean =>
    quote !== undefined && readFirstToken(text.slice(0, at) + quote, lexicon).isCut;
  let from = start;
  while (from > opener.length && cutsPair(from)) from -= 1;
  if (from <= opener.length + unsureChars) return text;

  if (nested >= inputLimits.comment.depth)
    throw new DumpLimitError(errorAt, describeDepth(inputLimits.comment));
  // The filler keeps the opener and the tail from forming another token together.
  const filler = kind === 'space' || kind === 'comment' ? ' ' : '0';
  return opener + filler + '/* '.repeat(nested) + text.slice(from);
}

function readFirstToken(text: string, lexicon: SqlLexicon): SqlLexer {
  const lexer = new SqlLexer(text, lexicon);
  lexer.next();
  return lexer;
}

/** The last index up to `wanted` that splits no opening or closing mark, and the number of inner comments that are open there. */
function followNesting(comment: string, wanted: number): readonly [at: number, open: number] {
  let open = -1;
  for (const { 0: mark, index } of comment.matchAll(/\/\*|\*\//g)) {
    if (index + mark.length > wanted) return [Math.min(index, wanted), open];
    open += mark === '/*' ? 1 : -1;
  }
  return [wanted, open];
}
