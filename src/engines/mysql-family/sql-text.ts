/** Writes and splits SQL text for MariaDB and MySQL: quoting, parameters, and statements that differ between the two. */
import { findMysqlGrammar, followSqlMode } from '../../lib/sql/mysql.ts';
import { outlineSql, replaceTokens, scanStatement, type SqlGrammar } from '../../lib/sql/split.ts';
import type { ColumnValue } from '../../replication/log/entry.ts';

/** A text of which MariaDB runs only the first part, and MySQL only the second: each takes the other one for a comment. */
export function pickSql(onMaria: string, onMysql: string): string {
  return `/*M! ${onMaria} */ /*!80000 ${onMysql} */`;
}

/** The variable that limits the time of a statement. MySQL applies it only to SELECT. */
export const timeLimitVariable: string = pickSql('max_statement_time', 'max_execution_time');

/** For the supervisor's sessions. The user's global values would break its statements, or fill the logs with them. */
export const setAdminSession = `SET autocommit = 1, sql_mode = '', ${timeLimitVariable} = 0, wait_timeout = 28800, sql_safe_updates = 0, sql_log_off = 1`;

/** Newer versions of MariaDB show `read_only` as a word. */
export function isOff(value: unknown): boolean {
  return ['0', 'OFF'].includes(String(value));
}

/** The meaning of a backslash in a string, which depends on `sql_mode`. */
export type Backslash = 'escapes' | 'plain' | 'unknown';

/** Hex is right under each `sql_mode`, but only in an expression, and not after SEPARATOR or COMMENT. */
export function quoteMysqlText(text: string, backslash: Backslash = 'unknown'): string {
  const escaped = backslash === 'plain' ? text : text.replaceAll('\\', '\\\\').replaceAll('\0', '\\0');
  if (backslash === 'unknown' && escaped !== text) return `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`;
  return `'${escaped.replaceAll("'", "''")}'`;
}

export function quoteMysqlName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** Parameters become literals, so that a statement in the binary log shows them. */
function quoteMysqlValue(value: ColumnValue, backslash: Backslash): string {
  if (typeof value === 'string') return quoteMysqlText(value, backslash);
  if (value === null || typeof value === 'number') return String(value);
  if ('integer' in value) return String(BigInt(value.integer));
  if ('real' in value) return Number(value.real).toExponential();
  return `x'${Buffer.from(value.blob, 'base64').toString('hex')}'`;
}

export interface MysqlStatement {
  readonly text: string;
  /** See `outlineMysqlStatement`. */
  readonly outline: string;
}

/** The start of a statement in one spelling, and without quotes. A dump has many inserts, whose rest does not matter. */
export function outlineMysqlStatement(text: string, grammar: SqlGrammar): string {
  return /^insert\b/i.test(text) ? 'insert' : outlineSql(text, grammar, 1000).replaceAll(/['"]/g, '');
}

/** The outline of a BEGIN that a request may have around its statements. */
export const mysqlBegin = /^(?:begin|start\s+transaction)$/;

/**
 * Splits a request, puts in the parameters, and removes a BEGIN and COMMIT around it. `BEGIN; SELECT ?; COMMIT` with the
 * parameter `a` gives `SELECT 'a'`. Returns a sentence if the number of parameters is wrong.
 */
export function splitMysqlStatements(
  sql: string,
  params: readonly ColumnValue[],
  sqlMode = '',
): readonly MysqlStatement[] | string {
  const statements: MysqlStatement[] = [];
  const initialGrammar = findMysqlGrammar(sqlMode);
  let quoting: Backslash = sqlMode.includes('NO_BACKSLASH_ESCAPES') ? 'plain' : 'escapes';
  let marks = 0;
  const fill = (token: string): string | undefined =>
    token === '?' ? quoteMysqlValue(params[marks++] ?? null, quoting) : undefined;

  let at = 0;
  let grammar = initialGrammar;
  while (at < sql.length) {
    const { from, to, end } = scanStatement(sql, at, grammar);
    const text = replaceTokens(sql.slice(at, end), grammar, fill).trim();
    const outline = outlineMysqlStatement(sql.slice(from, to), grammar);
    if (from < to) statements.push({ text, outline });
    at = end + 1;

    // After a statement that may change `sql_mode`, only hex is a safe way to quote a backslash.
    if (/sql_mode/i.test(text) && /\bset\b|^(?:prepare|execute)\b/.test(outline)) quoting = 'unknown';
    grammar = followSqlMode(text, grammar, initialGrammar);
  }

  if (marks !== params.length)
    return `the text has ${marks} of \`?\`, but the request has ${params.length} parameters`;
  const isWrapped = mysqlBegin.test(statements[0]?.outline ?? '') && statements.at(-1)!.outline === 'commit';
  return isWrapped ? statements.slice(1, -1) : statements;
}

/** Whether the statement would begin or end a transaction, or keep locks after the request. */
export function controlsMysqlTransaction({ outline }: Pick<MysqlStatement, 'outline'>): boolean {
  return /^(?:begin(?!\s+not\b)|start\s+transaction|commit|rollback(?!\s+(?:work\s+)?to\b)|xa|lock)\b/.test(
    outline,
  );
}
