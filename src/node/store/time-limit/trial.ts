/**
 * Runs a *trial*: a client's SQL request in a child process, which can be killed if the request takes too long. A query
 * returns its rows. A write only shows that it ends in time: it is rolled back, and the node then runs it again.
 */
import { logKinds, type LogFormat } from '../../../replication/log/log-kinds.ts';
import type { SqlTables, SqlText } from '../../../replication/sql/tables.ts';
import { refuseSqlError } from '../sql/refusal.ts';
import { parseRequest } from '../sql/request-rules.ts';
import type { RequestValues } from '../sql/sql-functions.ts';
import { TableCapture } from '../sql/table-capture.ts';
import { TableTransaction } from '../sql/table-transaction.ts';
import { UserConnection } from '../sql/user-connection.ts';
import { TableConnection } from '../table-connection.ts';

/** An SQL request, and all that another process needs to run it as the node would. */
export interface SqlTrial {
  readonly file: string;
  readonly text: SqlText;
  readonly writes: boolean;
  readonly format: LogFormat;
  readonly node: string;
  readonly values: RequestValues;
  readonly limitMs: number;
}

/** The result of a write is empty. */
export type TrialOutcome = ReturnType<SqlTables['read']>;

/** Without spills, the changed pages stay in memory, and never reach the node's files. */
const setUp =
  'pragma cache_spill = off; pragma foreign_keys = 0; pragma temp_store = memory; pragma synchronous = normal';

/** Runs the request, and never commits. */
export function runTrial({ file, text, writes, format, node, values }: SqlTrial): TrialOutcome {
  using sql = new TableConnection(file, { timeout: 5000 });
  if (format.kind === 'wal') sql.exec('pragma locking_mode = exclusive');
  sql.exec(`${setUp}; begin ${writes ? 'immediate' : ''}`);
  const connection = new UserConnection(sql, {
    format,
    node,
    wall: () => values.wall,
    drawSeed: () => values.seed,
  });
  if (!writes) return connection.read({ kind: 'query', ...text });
  // Capturing the changed rows for the log can take longer than the statement, so the trial includes that work.
  const parts = { connection, format, capture: new TableCapture(sql, format.kind === 'trigger') };
  const runner =
    format.kind === 'wal' ? connection : new TableTransaction(parts, 0, logKinds[format.kind].hasRows);
  try {
    const parsed = parseRequest(text);
    connection.beginRequest(parsed);
    for (const statement of parsed) runner.run(statement);
    return { ok: true, result: { kind: 'sql', statements: [], warnings: [] } };
  } catch (error) {
    return refuseSqlError(error);
  }
}
