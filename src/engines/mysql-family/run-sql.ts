/**
 * Runs the SQL of a user's request on MariaDB or MySQL. The servers keep only the warnings of the last statement, so the
 * statements are sent one by one, each with the time that is left:
 *
 *     SET max_statement_time = …; INSERT …      and then, if it may have warned or is the last:  SHOW WARNINGS
 */
import { maxResult } from '../../replication/requests/limits.ts';
import type { OrRefused, SqlResult, SqlText, StatementResult } from '../../replication/sql/tables.ts';
import { MysqlError, type MysqlAnswer, type MysqlConnection } from './connection.ts';
import { controlsMysqlTransaction, pickSql, splitMysqlStatements, timeLimitVariable } from './sql-text.ts';
import { convertMysqlRows } from './tables.ts';

const liftLimit = `SET ${timeLimitVariable} = DEFAULT`;
/** The highest limit that both servers take. */
const longestMs = 2 ** 32 - 1;

/** Such a statement asks about the one before it, so no statement of replab may come between the two. */
const asksAboutLast = /\b(?:row_count|found_rows|warning_count|diagnostics|show\s+warnings)\b/i;

/** The statement that limits the next one to the time until `endMs`. A lower limit of the user stays. */
function limitUntil(endMs: number): string {
  const ms = Math.ceil(Math.min(Math.max(1, endMs - performance.now()), longestMs));
  const lower = (name: string, limit: number): string =>
    `LEAST(${limit}, IF(@@${name} > 0, @@${name}, ${limit}))`;
  return `SET ${timeLimitVariable} = ${pickSql(lower('max_statement_time', ms / 1000), `CAST(${lower('max_execution_time', ms)} AS UNSIGNED)`)}`;
}

/** Runs the statements of a request in the open transaction, and collects the warnings of each. */
export async function runMysqlSql(
  connection: MysqlConnection,
  { sql, params = [], isNumbered }: SqlText,
  endMs: number,
): Promise<OrRefused<{ readonly result: SqlResult }>> {
  // Only the meaning of a backslash depends on `sql_mode`, so other requests save this round trip.
  const hasBackslash = [sql, ...params].some(
    (text) => typeof text === 'string' && (text.includes('\\') || text.includes('\0')),
  );
  const mode = hasBackslash ? String(await connection.readRows('SELECT @@sql_mode LIMIT 1')) : '';
  const parts = splitMysqlStatements(sql, params, mode);
  if (typeof parts === 'string') return { ok: false, code: 'sql-error', detail: parts };
  if (parts.some(controlsMysqlTransaction)) {
    const detail = 'a request is one transaction, so it cannot begin or end others, or lock tables';
    return { ok: false, code: 'sql-not-allowed', detail };
  }

  const statements: StatementResult[] = [];
  const warnings = new Set<string>();
  let end = 0;
  while (end < parts.length) {
    const start = end;
    end += 1;
    while (end < parts.length && asksAboutLast.test(parts[end]!.text)) end += 1;
    const joined = parts.slice(start, end);

    const [, ...answers] = await connection
      .ask(`${limitUntil(endMs)};${joined.map(({ text }) => text).join('\n;')}`)
      .catch(async (error: unknown) => {
        await connection.ask(liftLimit);
        if (isNumbered && error instanceof MysqlError)
          error.message += ` (statement ${Math.min(end, start + Math.max(1, error.answered))})`;
        throw error;
      });
    statements.push(
      ...answers.map((answer, k) => toStatementResult(answer, (joined[k] ?? joined[0]!).outline)),
    );

    if (end < parts.length && answers.every((answer) => answer.warnings === 0)) continue;
    // A statement without a table keeps the warnings of the one before it, so the second query clears them.
    const [shown] = await connection.ask(
      `SHOW WARNINGS; SELECT 1 FROM (SELECT 1) AS cleared${end === parts.length ? `;${liftLimit}` : ''}`,
    );
    for (const [, , message] of shown!.rows) warnings.add(String(message).trim().replace(/\.?$/, '.'));
  }
  return { ok: true, result: { kind: 'sql', statements, warnings: [...warnings] } };
}

function toStatementResult(answer: MysqlAnswer, outline: string): StatementResult {
  let count = 0;
  let chars = 0;
  for (const row of answer.rows) {
    chars += row.join().length;
    if (count > 0 && (count >= maxResult.rows || chars > maxResult.chars)) break;
    count += 1;
  }
  // With RETURNING, the server sends the rows instead of their number.
  const changed = /^(?:insert|replace|update|delete)\b/.test(outline)
    ? answer.changed + answer.rows.length
    : 0;
  return {
    columns: answer.fields.map(({ name }) => name),
    rows: convertMysqlRows({ ...answer, rows: answer.rows.slice(0, count) }),
    more: count < answer.rows.length,
    changed,
  };
}
