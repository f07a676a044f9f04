/** For `replab sql`: checks the user's text and parameters, tells reads from writes, and summarizes the result. */
import type { ColumnValue, Row } from '../../replication/log/entry.ts';
import { isKeyword } from '../../replication/sql/sql-tokens.ts';
import type { SqlResult, SqlText } from '../../replication/sql/tables.ts';
import { mayWriteAtServer, skimStatements } from '../../replication/sql/statements.ts';
import { isColumnValue, nameValues } from '../../replication/sql/values.ts';
import { ReplabError, usageError } from '../control/errors/errors.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { EngineMode } from '../servers/kind.ts';
import { listWords, type SqlGrammar } from '../../lib/sql/split.ts';
import { sqliteGrammar } from '../../lib/sql/sqlite.ts';

/** The result of a transaction, in the form that scripts and expectations use. */
export interface SqlAnswer extends Omit<SqlResult, 'kind'> {
  /** The columns of the last statement that has any. `rows`, `count`, `value` and `more` describe that statement too. */
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  readonly count: number;
  /** The first column of the first row; null if there is no row. */
  readonly value: ColumnValue;
  /** The statement has more rows than a result can hold. */
  readonly more: boolean;
  /** The rows that all statements inserted, updated or deleted, without those of triggers. */
  readonly changed: number;
}

export function summarizeSql({ statements, warnings }: SqlResult): SqlAnswer {
  const {
    columns = [],
    rows = [],
    more = false,
  } = statements.findLast((statement) => statement.columns.length > 0) ?? {};
  return {
    columns,
    rows: rows.map((values) => nameValues(columns, values)),
    count: rows.length,
    value: rows[0]?.[0] ?? null,
    more,
    changed: statements.reduce((sum, { changed }) => sum + changed, 0),
    warnings,
    statements,
  };
}

/** Checks the input of a user. Throws `usage`. */
export function parseSqlText(sql: string, params: unknown): SqlText {
  if (skimStatements(sql).next().done === true) throw usageError('sql', 'The text contains no statement.');
  if (params === undefined) return { sql };
  if (Array.isArray(params) && params.every(isExactValue)) return { sql, params };
  throw usageError(
    'sql',
    'The parameters must be a JSON list of texts, numbers and null, such as [1, "ann"]. Write other values as {"integer": "9007199254740993"}, {"real": "1"} or {"blob": "BASE64"}.',
  );
}

/** Refuses a whole number beyond 2^53, because JavaScript may have rounded it when the JSON was parsed. */
function isExactValue(value: unknown): value is ColumnValue {
  return isColumnValue(value) && Number.isInteger(value) === Number.isSafeInteger(value);
}

/**
 * Whether a real engine can run the request in a transaction that only reads. The text does not show whether a function
 * writes, so a request that begins with BEGIN counts as a write.
 */
export function onlyReadsAtServer(sql: string, grammar: SqlGrammar = sqliteGrammar): boolean {
  if (listWords(sql, grammar, 1)[0] === 'begin') return false;
  return skimStatements(sql, grammar).every(
    (statement) =>
      isKeyword(statement.tokens[0], 'show', 'describe', 'desc') ||
      (isKeyword(statement.tokens[0], 'select', 'values', 'with', 'explain', 'table', '(') &&
        !mayWriteAtServer(statement)),
  );
}

/** Throws `unsupported` in a mode that has only keys. `what`: the feature, as the subject of a sentence. */
export function requireTables({ name, kind }: ClusterConnection, what = 'SQL'): void {
  const { engine, descriptor } = kind;
  const hasSql = (mode: EngineMode): boolean => mode.descriptor.accepted.operations.includes('sql');
  if (hasSql(kind)) return;
  const neededMode = Object.values(engine.modes).find(hasSql)?.descriptor.name;
  if (neededMode === undefined) {
    const advice = `Use keys: \`replab put -c ${name} x 1\`.`;
    throw new ReplabError('unsupported', { cluster: name, detail: `${engine.title} has no SQL`, advice });
  }
  throw new ReplabError('unsupported', {
    cluster: name,
    detail: `${what} needs the mode ${neededMode}, and ${name} has the mode ${descriptor.name}`,
    neededMode,
  });
}
