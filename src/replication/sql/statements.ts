/**
 * Splits a request of SQL into its statements, and tells from their keywords what each does, without parsing it.
 *
 * For example, `BEGIN; INSERT INTO t VALUES (1); COMMIT` has one statement, which writes rows.
 */
import type { SqlLexer } from '../../lib/sql/lexer.ts';
import { listSpans, type SqlGrammar } from '../../lib/sql/split.ts';
import { sqliteGrammar } from '../../lib/sql/sqlite.ts';
import { isKeyword, readSqlToken, type SqlToken } from './sql-tokens.ts';

export interface SqlStatement {
  /** Without the semicolon that ends it. */
  readonly text: string;
  readonly tokens: readonly SqlToken[];
}

const firstTokens = 4;
const mayWrite = /^(?:into|update|delete|share|nextval|setval)$/i;

/** The statements of a request. A request is one transaction, so BEGIN and COMMIT around all of it are left out. */
export function splitStatements(sql: string): readonly SqlStatement[] {
  const statements = [...listStatements(sql, sqliteGrammar, () => true)];
  const [first, last] = [statements[0], statements.at(-1)];
  const isWrapped = isOnly(first, 'begin') && isOnly(last, 'commit', 'end');
  return isWrapped ? statements.slice(1, -1) : statements;
}

/**
 * Like `splitStatements`, for a text with millions of tokens. It gives one statement at a time, and keeps only its first
 * tokens, and one of each keyword that can make a query write.
 */
export function* skimStatements(sql: string, grammar: SqlGrammar = sqliteGrammar): Generator<SqlStatement> {
  const list = (): Generator<SqlStatement> => listStatements(sql, grammar, isWorthKeeping);
  const [first] = list();

  // BEGIN and COMMIT around the whole text are left out. No statement is kept, so finding the last one takes an extra pass.
  let count = 0;
  let last: SqlStatement | undefined;
  if (isOnly(first, 'begin')) for (last of list()) count += 1;

  if (isOnly(last, 'commit', 'end')) {
    const withoutCommit = list().take(count - 1);
    yield* withoutCommit.drop(1);
  } else yield* list();
}

/** Whether `skimStatements` keeps the token at which the lexer stands. */
function isWorthKeeping(lexer: SqlLexer, kept: readonly SqlToken[]): boolean {
  if (kept.length < firstTokens) return true;
  if (lexer.kind !== 'word' || !mayWrite.test(lexer.token)) return false;
  return !kept.some((token) => isKeyword(token, lexer.token.toLowerCase()));
}

function* listStatements(
  sql: string,
  grammar: SqlGrammar,
  keepsToken: (lexer: SqlLexer, kept: readonly SqlToken[]) => boolean,
): Generator<SqlStatement> {
  let tokens: SqlToken[] = [];
  const visit = (lexer: SqlLexer): void => {
    if (keepsToken(lexer, tokens)) tokens.push(readSqlToken(lexer));
  };
  for (const { from, to } of listSpans(sql, grammar, { visit })) {
    yield { text: sql.slice(from, to), tokens };
    tokens = [];
  }
}

/** Whether the request is a COMMIT and nothing else. */
export function isLoneCommit(sql: string): boolean {
  // Each request comes here, and a search is much cheaper than splitting a long statement.
  if (!/commit/i.test(sql)) return false;
  const [first, second] = skimStatements(sql);
  return isOnly(first, 'commit') && second === undefined;
}

/** Whether the statement is one of these verbs, with nothing after it but the options of a transaction. */
function isOnly(statement: SqlStatement | undefined, ...verbs: readonly string[]): boolean {
  const [verb, ...rest] = statement?.tokens ?? [];
  const isOption = (token: SqlToken): boolean =>
    isKeyword(token, 'transaction', 'deferred', 'immediate', 'exclusive');
  return isKeyword(verb, ...verbs) && rest.every(isOption);
}

export function changesSchema({ tokens }: SqlStatement): boolean {
  return isKeyword(tokens[0], 'create', 'drop', 'alter');
}

export function writesRows({ tokens }: SqlStatement): boolean {
  if (!isKeyword(tokens[0], 'with')) return isKeyword(tokens[0], 'insert', 'replace', 'update', 'delete');
  return tokens.some((token) => isKeyword(token, 'into', 'update', 'delete'));
}

/** Whether the keywords show only reads, so any node can answer. As this may err, nodes run such SQL read-only. */
export function onlyReads(sql: string): boolean {
  return skimStatements(sql).every(
    (statement) =>
      isKeyword(statement.tokens[0], 'select', 'values', 'with', 'explain', 'pragma') &&
      !writesRows(statement),
  );
}

/** Whether a query for a real engine writes, locks rows, or draws a value of a sequence. */
export function mayWriteAtServer({ tokens }: SqlStatement): boolean {
  return tokens.some((token) => token.kind === 'word' && mayWrite.test(token.text));
}

export function countParameters({ tokens }: SqlStatement): number {
  return tokens.filter(({ kind }) => kind === 'parameter').length;
}

/** Whether the text has the conflict rule REPLACE, and not only the function of that name. */
export function replacesRows(tokens: readonly SqlToken[]): boolean {
  return tokens.some((token, i) => isKeyword(token, 'replace') && !isKeyword(tokens[i + 1], '('));
}

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** The beginning of the text on one line, for events. */
export function abridgeSql(sql: string): string {
  const line = sql.replaceAll(/[\s\p{C}]+/gu, ' ').trim();
  return line.length <= 80 ? line : `${line.slice(0, 79).toWellFormed()}…`;
}
