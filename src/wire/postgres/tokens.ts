import { SqlLexer } from '../../lib/sql/lexer.ts';
import { findPgGrammar } from '../../lib/sql/postgres.ts';

/**
 * Comments, texts, quoted names and words are single tokens, because `;` and `?` mean nothing inside them. `hasEscapes`:
 * `standard_conforming_strings` is off.
 */
export function* splitPgTokens(sql: string, hasEscapes = false): Generator<string> {
  for (const lexer = new SqlLexer(sql, findPgGrammar(hasEscapes).lexicon); lexer.next();) {
    // A comment without an end must not look like white space: the server refuses the whole request.
    if (lexer.isCut && lexer.kind === 'comment') yield* ['/*', lexer.token.slice(2)];
    else yield lexer.token;
  }
}

/** White space, or a comment. */
export function isPgSpace(token: string): boolean {
  return /^(?:[ \t-\r]|--|\/\*[^])/.test(token);
}
