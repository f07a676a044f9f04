import { SqlLexer } from '../../lib/sql/lexer.ts';
import { sqliteGrammar } from '../../lib/sql/sqlite.ts';

/** A piece of SQL text. White space and comments are not tokens. */
export interface SqlToken {
  /** `name` is a quoted identifier; `word` is a keyword, a number or an identifier without quotes. */
  readonly kind: 'word' | 'name' | 'string' | 'parameter' | 'sign';
  /** In lower case, and without its quotes. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Reads text as SQLite does. */
export function tokenizeSql(sql: string): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  for (const lexer = new SqlLexer(sql, sqliteGrammar.lexicon); lexer.next();)
    if (lexer.isCode) tokens.push(readSqlToken(lexer));
  return tokens;
}

/** The lexer must stand at a token of code. */
export function readSqlToken({ kind, token, start, end }: SqlLexer): SqlToken {
  const text = kind === 'string' || kind === 'name' ? token.slice(1, -1) : token;
  return { kind: kind as SqlToken['kind'], text: text.toLowerCase(), start, end };
}

/** Whether the token is one of these keywords or signs, and not a name or a string with the same text. */
export function isKeyword(token: SqlToken | undefined, ...words: readonly string[]): boolean {
  return (token?.kind === 'word' || token?.kind === 'sign') && words.includes(token.text);
}
