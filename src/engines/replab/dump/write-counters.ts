/**
 * `last_insert_rowid()` and `changes()` belong to a connection, but a built-in node starts each request with 0 for both. So
 * each request of a file ends by reading them, and the next one has the values in its text. After an insert of the id 7:
 *
 *     last_insert_rowid()   becomes   coalesce(nullif(last_insert_rowid(), 0), 7)
 *
 * An insert of a row with the id 0 therefore looks like no insert.
 */
import { SqlLexer } from '../../../lib/sql/lexer.ts';
import { listWords } from '../../../lib/sql/split.ts';
import { sqliteGrammar } from '../../../lib/sql/sqlite.ts';
import { changesSchema, splitStatements, writesRows } from '../../../replication/sql/statements.ts';

/** The digits of the two values. */
export type WriteCounters = readonly [rowid: string, changes: string];

/** Writes the counters into the statements of a request, and appends a SELECT that gives those for the next request. */
export function carryWriteCounters(
  statements: readonly string[],
  [rowid, changes]: WriteCounters,
): readonly string[] {
  const calls = new Map([
    ['last_insert_rowid', `coalesce(nullif(last_insert_rowid(), 0), ${rowid})`],
    ['changes', `(0 + ${changes})`],
  ]);
  return [...statements, "select last_insert_rowid() || '', changes() || ''"].map((text) => {
    const [statement] = splitStatements(text);
    if (statement === undefined) return text;
    // The text of a trigger, a view or a default runs later. That of `CREATE TABLE … AS SELECT` runs now.
    const runsNow =
      !changesSchema(statement) ||
      /^create table [^(]* as /.test(listWords(text, sqliteGrammar, 9).join(' '));
    const replaced = runsNow ? replaceCalls(text, calls) : text;
    // From the first write on, the node's own `changes()` is right.
    if (writesRows(statement)) calls.delete('changes');
    return replaced;
  });
}

/** Only a call without arguments counts, because a table or a column may have the same name. */
function replaceCalls(text: string, calls: ReadonlyMap<string, string>): string {
  let result = '';
  let copied = 0;
  let beforeLast = { word: '', at: 0 };
  let last = { word: '', at: 0 };
  const lexer = new SqlLexer(text, sqliteGrammar.lexicon);
  while (lexer.next()) {
    if (!lexer.isCode) continue;
    const word = lexer.token.toLowerCase();
    const value = word === ')' && last.word === '(' ? calls.get(beforeLast.word) : undefined;
    if (value !== undefined) {
      result += text.slice(copied, beforeLast.at) + value;
      copied = lexer.end;
    }
    beforeLast = last;
    last = { word, at: lexer.start };
  }
  return result + text.slice(copied);
}
