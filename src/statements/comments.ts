import { SqlLexer } from '../lib/sql/lexer.ts';
import { pgGrammar } from '../lib/sql/postgres.ts';

/** A token with a password has lost its end. */
const cutEnd = /(?<=[:=]|password)…/i;
const lineEnd = /(?= {2})/;

/**
 * The different comments of an SQL statement, with their marks. They often name its caller. `text` is one line, in which
 * two spaces end a `--` comment.
 */
export function listStatementComments(text: string): readonly string[] {
  const comments = new Set<string>();
  for (const lexer = new SqlLexer(text, pgGrammar.lexicon); lexer.next();) {
    const early = (lexer.token.startsWith('--') ? lineEnd : cutEnd).exec(lexer.token);
    if (early !== null) lexer.end = lexer.start + early.index + early[0].length;
    if (lexer.kind === 'comment') comments.add(lexer.token);
  }
  return [...comments];
}
