import { parseDuration } from '../../lib/duration.ts';
import {
  isWrite,
  readsState,
  refusalOf,
  type KeyWriteOp,
  type Op,
  type RefusedCode,
  type Result,
  type StateReadOp,
} from '../../replication/requests/request.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { SqlText, SqlWriteOp, StatementResult } from '../../replication/sql/tables.ts';
import { planWrite } from '../../replication/store/write-plan.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  LogRange,
  OpenDriver,
} from '../../cluster/servers/driver.ts';
import type { ReadTable, ScanRequest } from '../../cluster/servers/drivers/table-scan.ts';
import { namePgRows, PgConnection, type PgAnswer, type PgResult } from './connection.ts';
import { listPgObjects, listPgTables, pgKeyTableName } from './catalog.ts';
import { isRecoveryConflict, readPgContents, scanPgTables } from './contents.ts';
import { inPgSnapshot, withoutRoleLimits } from './session-settings.ts';
import { pgKeyTable } from './data-dir.ts';
import { planPgKeys } from './keys.ts';
import { parsePgTransaction } from './sql-text.ts';
import { readPgValues } from './values.ts';
import { readPgLog } from './wal-log.ts';
import { readPgFacts, selectPgPoint, toPgPoint, type PgFacts, type PgPointRow } from './wal-point.ts';
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import type { DataChoice, StoredData } from '../../model/dataset.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import { readPgData } from './stored-data.ts';

type Failure = Exclude<DriverOutcome, { readonly type: 'ok' }>;

interface Committed extends Pick<PgAnswer, 'results' | 'notices'> {
  readonly type: 'ok';
  readonly point: LogPoint;
  readonly copies: number;
}

/** The errors of the server that mean more than `sql-error` for keys, by SQLSTATE. */
const keyRefusals: Readonly<Record<string, RefusedCode>> = {
  '22003': 'overflow',
  '54000': 'too-large',
  // The write waited for the lock of an earlier write, and that one waits for standbys.
  '57014': 'unavailable',
};
const readOnlyState = '25006';
const needsOwnTransaction = '25001';
const missingTable = '42P01';
const maxReadAttempts = 5;

/** The rule for which the commit of this transaction will wait. A commit that wrote nothing does not wait. */
const selectRule = `select current_setting('synchronous_commit') as level,
  case when txid_current_if_assigned() is null then '' else current_setting('synchronous_standby_names') end as names`;

export const openPostgresDriver: OpenDriver = async (endpoint, signal) => {
  const connection = await PgConnection.open(endpoint, signal);
  return new PostgresDriver(connection, await finishOpening(connection, signal, readPgFacts), endpoint);
};

class PostgresDriver implements Driver {
  #connection: PgConnection;
  readonly #endpoint: Endpoint;
  readonly #closed = new AbortController();
  readonly #facts: PgFacts;

  constructor(connection: PgConnection, facts: PgFacts, endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#connection = connection;
    this.#facts = facts;
  }

  async run(op: Op, { options, sqlEndMs = Infinity }: DriverContext): Promise<DriverOutcome> {
    const timeoutMs = isWrite(op) ? parseDuration(options['write-timeout'] ?? '') : null;
    if (hasNul(op)) return refusalOf('unsupported', 'PostgreSQL cannot store the character NUL in a text');
    if (op.kind === 'sql' || op.kind === 'query') return await this.#runSql(op, timeoutMs, sqlEndMs);
    if (op.kind === 'tables') return await this.#listTables();
    if (op.kind === 'copies' || op.kind === 'edit' || !(isWrite(op) || readsState(op)))
      return refusalOf('unsupported', `PostgreSQL has no operation ${op.kind}`);
    // A subscriber takes all writes. SQL may use that, for example to create the tables that it needs.
    if (isWrite(op) && this.#facts.isSubscriber) return refusalOf('not-leader');
    const plan = isWrite(op) ? planWrite(op, () => null) : null;
    return plan?.ok === false ? refusalOf(plan.code) : await this.#runKeys(op, timeoutMs);
  }

  async locate(): Promise<{ readonly leads: boolean; readonly point: LogPoint }> {
    const [row] = await this.#connection.query<PgPointRow>(withoutRoleLimits + selectPgPoint(this.#facts));
    return { leads: row!.standby === 'f', point: toPgPoint(this.#facts, row!) };
  }

  readStoredData(only?: DataChoice, readTable?: ReadTable): Promise<StoredData> {
    return readPgData(this.#connection, only, readTable);
  }

  readContents(isAttached = false, readTable?: ReadTable): Promise<EngineContents> {
    return this.#repeatAfterConflict(() => readPgContents(this.#connection, isAttached, readTable));
  }

  scanTables(request: ScanRequest): Promise<void> {
    return this.#repeatAfterConflict(() => scanPgTables(this.#connection, request));
  }

  /** A conflict with recovery may end the connection too. */
  async #repeatAfterConflict<T>(read: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await read();
      } catch (error) {
        if (!isRecoveryConflict(error) || attempt === maxReadAttempts) throw error;
      }
      if (!this.#connection.isOpen)
        this.#connection = await PgConnection.open(this.#endpoint, this.#closed.signal);
    }
  }

  readLog(range: LogRange): ReturnType<Driver['readLog']> {
    return readPgLog(this.#connection, range);
  }

  async createKeyTable(): Promise<void> {
    // Even with IF NOT EXISTS, PostgreSQL demands the right to create tables.
    const [found] = await this.#connection.query(`select to_regclass('${pgKeyTableName}') as name`);
    if (found!['name'] === null && !this.#facts.hidesKeys) await this.#connection.query(pgKeyTable);
  }

  isOpen(): boolean {
    return this.#connection.isOpen;
  }

  close(): void {
    this.#closed.abort();
    this.#connection.close();
  }

  async #runKeys(
    op: StateReadOp | Exclude<KeyWriteOp, { readonly kind: 'edit' }>,
    timeoutMs: number | null,
  ): Promise<DriverOutcome> {
    const { sql, read } = planPgKeys(op);
    const opening = [
      'begin isolation level read committed',
      ...(this.#facts.hidesKeys ? ['set local search_path = replab'] : []),
    ];
    for (;;) {
      const end = await this.#commit([...opening, sql].join('; '), timeoutMs, (error) =>
        error.code === missingTable
          ? refusalOf(
              'unsupported',
              `the database has no table ${pgKeyTableName} for keys; \`attach --write\` creates it`,
            )
          : refusalOf(keyRefusals[error.code ?? ''] ?? 'sql-error', error.message),
      );
      if (end.type !== 'ok') return end;
      const result = read(end.results.slice(opening.length));
      if (result !== null) return typeof result === 'string' ? refusalOf(result) : succeed(end, result);
    }
  }

  /** The commit is a request of its own, because `write-timeout` must not cancel a slow statement. */
  async #runSql(
    op: SqlWriteOp | (SqlText & { readonly kind: 'query' }),
    timeoutMs: number | null,
    endMs: number,
  ): Promise<DriverOutcome> {
    const text = parsePgTransaction(op);
    if ('ok' in text) return refusalOf(text.code, text.detail);
    const opening = [
      text.begin,
      ...this.#listLimits('local', endMs),
      ...(op.kind === 'query' ? ['set transaction read only'] : []),
    ];
    let answer = await this.#connection.send([...opening, ...text.statements].join(';'), true);
    let results = answer.results.slice(opening.length);
    if (answer.error !== null) await this.#connection.send('rollback');
    // Statements such as VACUUM refuse to run inside a transaction.
    const isAlone =
      answer.error?.code === needsOwnTransaction && text.statements.length === 1 && op.kind === 'sql';
    if (isAlone) {
      await this.#connection.send(this.#listLimits('session', endMs).join(';'));
      answer = await this.#connection.send(text.statements[0]!, true);
      results = [...answer.results];
      await this.#connection.send('reset all');
    }
    if (answer.error !== null)
      return op.kind === 'sql' && answer.error.code === readOnlyState
        ? refusalOf('not-leader')
        : refuseSql(
            answer.error,
            op.isNumbered &&
              ` (statement ${isAlone ? 1 : findFailed([...opening, ...text.statements], answer) - opening.length + 1}, state ${answer.error.code})`,
          );
    if (op.kind === 'sql' && op.holdMs !== undefined) await this.#hold(op.holdMs);
    const end = await this.#commit(isAlone ? 'begin' : '', timeoutMs, refuseSql, 'reset all');
    if (end.type !== 'ok') return end;
    const warnings = [...answer.notices, ...end.notices].map(({ severity, message }) =>
      severity === 'WARNING' ? String(message) : `${severity}: ${message}`,
    );
    return succeed(end, { kind: 'sql', statements: results.map(toStatementResult), warnings });
  }

  /** The timeout counts for each statement, and works across a cut link. The check notices at once that the client has gone. */
  #listLimits(scope: 'local' | 'session', endMs: number): readonly string[] {
    const { statementLimitMs, checksClients } = this.#facts;
    const ms = Math.min(Math.max(1, endMs - performance.now()), statementLimitMs, 2 ** 31 - 1);
    return [
      `set ${scope} statement_timeout = ${Math.ceil(ms)}`,
      ...(checksClients ? [`set ${scope} client_connection_check_interval = 200`] : []),
    ];
  }

  async #hold(ms: number): Promise<void> {
    await pollUntil(() => !this.isOpen(), { pauseMs: 50, withinMs: ms });
  }

  async #listTables(): Promise<DriverOutcome> {
    const { tables, objects } = await inPgSnapshot(this.#connection, async () => ({
      tables: (await listPgTables(this.#connection))
        .filter(({ name }) => name !== pgKeyTableName)
        .map(({ name, columns, key }) => ({ name, columns, key })),
      objects: await listPgObjects(this.#connection),
    }));
    return succeed({ ...(await this.locate()), copies: 1 }, { kind: 'tables', tables, objects });
  }

  /** Runs the last statements of a transaction, commits it and reads the point, all in one round trip. */
  async #commit(
    sql: string,
    timeoutMs: number | null,
    explain: (error: NonNullable<PgAnswer['error']>) => Failure,
    afterwards = '',
  ): Promise<Committed | Failure> {
    const request = [sql, selectRule, 'commit', afterwards, selectPgPoint(this.#facts, 'reached')].join(';');
    const { results, error, notices } = await this.#sendWithin(request, timeoutMs);
    const commit = results.findIndex(({ tag }) => tag === 'COMMIT');
    if (commit === -1) {
      await this.#connection.send('rollback');
      return error!.code === readOnlyState ? refusalOf('not-leader') : explain(error!);
    }
    const [rule] = namePgRows(results[commit - 1]) as readonly Record<'level' | 'names', string>[];
    // A late cancellation can hit the statements after the commit.
    let point =
      error === null
        ? toPgPoint(this.#facts, namePgRows(results.at(-1))[0] as PgPointRow)
        : (await this.locate()).point;
    if (rule!.level === 'off' && !this.#facts.isSubscriber) point = await this.#locateUnflushed(point);
    // After a cancelled wait, the server reports success with a warning.
    if (notices.some(({ routine }) => routine === 'SyncRepWaitForLSN'))
      return { type: 'unknown', code: 'not-replicated', copies: 1, point };
    return {
      type: 'ok',
      results: results.slice(0, commit - 1),
      notices,
      point,
      copies: 1 + countAwaited(rule!),
    };
  }

  /** With `synchronous_commit=off`, a commit returns before the flushed part of the log contains it. */
  async #locateUnflushed(flushed: LogPoint): Promise<LogPoint> {
    const [row] = await this.#connection.query(
      `select pg_current_wal_insert_lsn() - '0/0' as offset where not pg_is_in_recovery()`,
    );
    return row === undefined ? flushed : { ...flushed, offset: Number(row['offset']) };
  }

  /** PostgreSQL has no timeout for the wait for standbys: `statement_timeout` ends before the commit. */
  async #sendWithin(sql: string, timeoutMs: number | null): Promise<PgAnswer> {
    if (timeoutMs === null) return await this.#connection.send(sql);
    let cancelling: Promise<unknown> | null = null;
    const cancel = (): void => {
      cancelling ??= this.#connection.cancel().then(() => (cancelling = null));
    };
    // The server ignores a cancellation that overtakes the request, so it is repeated.
    const timer = setInterval(cancel, timeoutMs);
    try {
      return await this.#connection.send(sql);
    } finally {
      clearInterval(timer);
      // A cancellation that is still on its way would hit the next request.
      await Promise.resolve(cancelling);
    }
  }
}

function succeed({ point, copies }: Pick<Committed, 'point' | 'copies'>, result: Result): DriverOutcome {
  return { type: 'ok', result, point, copies };
}

/** The server parses all statements before it runs the first, so only its position tells the place of a syntax error. */
function findFailed(statements: readonly string[], { error, results }: PgAnswer): number {
  if (error?.position === undefined) return results.length;
  let left = Number(error.position);
  return statements.findIndex((text) => (left -= Array.from(text).length + 1) <= 0);
}

function refuseSql({ message, detail }: NonNullable<PgAnswer['error']>, location = ''): Failure {
  return refusalOf(
    'sql-error',
    (detail === undefined ? message : `${message} (${detail.replace(/\.$/, '')})`) + location,
  );
}

function hasNul(value: unknown): boolean {
  if (typeof value === 'string') return value.includes('\0');
  return typeof value === 'object' && value !== null && Object.values(value).some(hasNul);
}

/** The number of standbys that have confirmed a commit. `names` is such as `ANY 2 (a, b)`, or a plain list. */
function countAwaited({ level, names }: Record<'level' | 'names', string>): number {
  if (names.trim() === '' || level === 'off' || level === 'local') return 0;
  return Number(/^\s*(?:any|first)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

function toStatementResult(result: PgResult): StatementResult {
  const changed = Number(/^(?:INSERT \d+|UPDATE|DELETE|MERGE) (\d+)$/.exec(result.tag)?.[1] ?? 0);
  return {
    columns: result.fields.map(({ name }) => name),
    rows: readPgValues(result),
    more: result.more,
    changed,
  };
}
