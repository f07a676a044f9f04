/**
 * Finds the end of a statement of hundreds of megabytes, such as one INSERT with all rows of a table. It has no body, so
 * the scan of a piece needs to know only the token that the piece before has cut.
 */
import { SqlLexer } from '../../../lib/sql/lexer.ts';
import { scanStatement, type SqlGrammar, type SqlSpan } from '../../../lib/sql/split.ts';
import type { DumpText } from './contract.ts';

/** The last characters of a piece may mean something else together with the next ones. */
const unsureChars = 32;

/** Both results are indexes in the file. */
export function scanLongStatement(
  file: DumpText,
  at: number,
  grammar: SqlGrammar,
  delimiter: string,
  pieceBytes = 2 ** 17,
): Pick<SqlSpan, 'end' | 'backslash'> {
  for (let [carried, next] = ['', at]; ;) {
    const offset = next - carried.length;
    const window = carried + file.read(next, next + Math.max(pieceBytes, carried.length));
    next = offset + window.length;
    const sure = next < file.length ? window.length - unsureChars : Infinity;
    const { end, backslash } = scanStatement(window, 0, grammar, { delimiter });
    if (backslash !== -1 && backslash < sure) return { end: offset + end, backslash: offset + backslash };
    if (end < sure) return { end: offset + end, backslash: -1 };
    // The word in front keeps the scan from taking a later one for the start of a body.
    carried = `x ${shortenTo(window, sure, grammar)}`;
  }
}

/** A short text that leaves the lexer where `window` does. Its end is that of `window`, at least from `sure` on. */
function shortenTo(window: string, sure: number, { lexicon }: SqlGrammar): string {
  const lexer = new SqlLexer(window, lexicon);
  while (lexer.next() && lexer.end < sure);
  if (lexer.kind !== 'string' && lexer.kind !== 'word') return window.slice(lexer.start);
  const opener = (lexer.kind === 'string' ? /^(?:\$[^$]*\$|[eE]?.)/ : /^[^]/).exec(lexer.token)![0];
  const first = lexer.start + opener.length;
  let from = Math.min(sure, lexer.end - opener.length);
  while (from > first && `'"\\$`.includes(window[from - 1]!)) from -= 1;
  return from > first ? `${opener}0${window.slice(from)}` : window.slice(lexer.start);
}
