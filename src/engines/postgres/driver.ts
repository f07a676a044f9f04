/**
 * Translates replab's operations into SQL on one PostgreSQL connection. Keys are rows of the table `replab_kv`.
 * Besides its result, an operation reports a point (the timeline and LSN of a WAL position that covers it) and `copies`
 * (how many servers are known to have the write). So `put x 1` is this one request:
 *
 *     begin …; insert into replab_kv … on conflict (key) do update …;
 *     select … synchronous_commit, synchronous_standby_names,     with `ANY 1 (n2, n3)`, the commit proves 2 copies
 *       pg_current_wal_insert_lsn();                              the floor: the commit record comes after it
 *     commit;
 *     select … pg_current_wal_flush_lsn() …                       the point
 */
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
import {
  parseLsn,
  readPgFacts,
  selectPgPoint,
  toPgPoint,
  type PgFacts,
  type PgPointRow,
} from './wal-point.ts';
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import type { DataChoice, StoredData } from '../../model/dataset.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import { readPgData } from './stored-data.ts';
import { countAwaited, type SyncSettings } from './commit-settings.ts';

type Failure = Exclude<DriverOutcome, { readonly type: 'ok' }>;
type PgError = NonNullable<PgAnswer['error']>;
type KeyOp = StateReadOp | Exclude<KeyWriteOp, { readonly kind: 'edit' }>;
/** The row of `selectSyncSettings`. */
type SyncRow = SyncSettings & { readonly floor: string | null };

interface Committed extends Pick<PgAnswer, 'results' | 'notices'> {
  readonly type: 'ok';
  readonly point: LogPoint;
  readonly floor?: number | undefined;
  readonly copies: number;
}

/** The SQLSTATEs for which an operation on keys has a more specific refusal than `sql-error`. */
const keyRefusals: Readonly<Record<string, RefusedCode>> = {
  '22003': 'overflow',
  '54000': 'too-large',
  // Cancelled at `write-timeout`: the write waited for the lock of an earlier write, and that one waits for standbys.
  '57014': 'unavailable',
};
const readOnlyState = '25006';
const needsOwnTransaction = '25001';
const missingTable = '42P01';
const maxReadAttempts = 5;

/**
 * The standbys for which this transaction's commit will wait, and the end of the WAL before that commit. If it wrote
 * nothing, `names` is empty and `floor` is null.
 */
const selectSyncSettings = `select current_setting('synchronous_commit') as level,
  case when txid_current_if_assigned() is null then '' else current_setting('synchronous_standby_names') end as names,
  case when txid_current_if_assigned() is not null then pg_current_wal_insert_lsn() end as floor`;

export const openPostgresDriver: OpenDriver = async (endpoint, signal) => {
  const connection = await PgConnection.open(endpoint, signal);
  return new PostgresDriver(connection, await finishOpening(connection, signal, readPgFacts), endpoint);
};

class PostgresDriver implements Driver {
  #connection: PgConnection;
  readonly #endpoint: Endpoint;
  readonly #closed = new AbortController();
  /** The properties of the server, read once at the login. */
  readonly #facts: PgFacts;

  constructor(connection: PgConnection, facts: PgFacts, endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#connection = connection;
    this.#facts = facts;
  }

  /**
   * The outcome is `ok`, `refused` (it had no effect, as a write at a standby), or `unknown`: the primary has
   * committed, but its synchronous standbys have not confirmed that within the cluster's `write-timeout`.
   */
  async run(op: Op, { options, sqlEndMs = Infinity }: DriverContext): Promise<DriverOutcome> {
    const timeoutMs = isWrite(op) ? parseDuration(options['write-timeout'] ?? '') : null;
    if (hasNul(op)) return refusalOf('unsupported', 'PostgreSQL cannot store the character NUL in a text');
    if (op.kind === 'sql' || op.kind === 'query') return await this.#runSql(op, timeoutMs, sqlEndMs);
    if (op.kind === 'tables') return await this.#listTables();

    const isKeyOp = op.kind !== 'copies' && op.kind !== 'edit' && (isWrite(op) || readsState(op));
    if (!isKeyOp) return refusalOf('unsupported', `PostgreSQL has no operation ${op.kind}`);
    if (isWrite(op)) {
      // A subscriber of logical replication is writable, so replab itself refuses keys there. It lets SQL pass, for
      // example to create the tables that the subscriber needs.
      if (this.#facts.isSubscriber) return refusalOf('not-leader');
      // A dry run on an empty store finds the writes that all engines refuse, such as a value that is too large.
      const dryRun = planWrite(op, () => null);
      if (!dryRun.ok) return refusalOf(dryRun.code);
    }
    return await this.#runKeys(op, timeoutMs);
  }

  /** Whether the server is a primary, and up to which point its reads show the WAL. */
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

  /** A standby cancels a read that conflicts with its WAL replay, and may end the connection too. This retries the read. */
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

  async #runKeys(op: KeyOp, timeoutMs: number | null): Promise<DriverOutcome> {
    const { sql, read } = planPgKeys(op);
    const opening = ['begin isolation level read committed'];
    // The table of keys may be in a schema of its own, hidden from the user's search path.
    if (this.#facts.hidesKeys) opening.push('set local search_path = replab');

    for (;;) {
      const committed = await this.#commit([...opening, sql].join('; '), timeoutMs, refuseKeyOp);
      if (committed.type !== 'ok') return committed;

      const result = read(committed.results.slice(opening.length));
      // Another client has changed the key between the two statements of a compare-and-set, which has written nothing.
      if (result === null) continue;
      return typeof result === 'string' ? refusalOf(result) : succeed(committed, result);
    }
  }

  /**
   * Runs the user's SQL as one transaction; a `query` is read-only. The statements must end by `endMs`. The commit is a
   * request of its own, because `timeoutMs` limits only the wait for standbys, and must not cancel a slow statement.
   */
  async #runSql(
    op: SqlWriteOp | (SqlText & { readonly kind: 'query' }),
    timeoutMs: number | null,
    endMs: number,
  ): Promise<DriverOutcome> {
    const parsed = parsePgTransaction(op);
    if ('ok' in parsed) return refusalOf(parsed.code, parsed.detail);

    const opening = [parsed.begin, ...this.#listLimits('local', endMs)];
    if (op.kind === 'query') opening.push('set transaction read only');
    const statements = [...opening, ...parsed.statements];
    let answer = await this.#connection.send(statements.join(';'), true);
    let results = answer.results.slice(opening.length);
    if (answer.error !== null) await this.#connection.send('rollback');

    // Statements such as VACUUM refuse to run inside a transaction. A single one is sent again, without a transaction.
    const runsAlone =
      answer.error?.code === needsOwnTransaction && parsed.statements.length === 1 && op.kind === 'sql';
    if (runsAlone) {
      await this.#connection.send(this.#listLimits('session', endMs).join(';'));
      answer = await this.#connection.send(parsed.statements[0]!, true);
      results = [...answer.results];
      await this.#connection.send('reset all');
    }

    if (answer.error !== null) {
      if (op.kind === 'sql' && answer.error.code === readOnlyState) return refusalOf('not-leader');
      if (!op.isNumbered) return refuseSql(answer.error);
      const number = runsAlone ? 1 : findFailed(statements, answer) - opening.length + 1;
      return refuseSql(answer.error, ` (statement ${number}, state ${answer.error.code})`);
    }

    if (op.kind === 'sql' && op.holdMs !== undefined) await this.#keepTransactionOpen(op.holdMs);
    // A statement that ran alone has committed already. An empty transaction then only reads the point.
    const committed = await this.#commit(runsAlone ? 'begin' : '', timeoutMs, refuseSql, 'reset all');
    if (committed.type !== 'ok') return committed;

    const warnings = [...answer.notices, ...committed.notices].map(({ severity, message }) =>
      severity === 'WARNING' ? String(message) : `${severity}: ${message}`,
    );
    return succeed(committed, { kind: 'sql', statements: results.map(toStatementResult), warnings });
  }

  /**
   * The settings that make the server end a statement for which nobody waits. The timeout counts for each statement, and
   * works even in a network partition. The connection check notices at once that the client has closed its socket.
   */
  #listLimits(scope: 'local' | 'session', endMs: number): readonly string[] {
    const { statementLimitMs, checksClients } = this.#facts;
    const ms = Math.min(Math.max(1, endMs - performance.now()), statementLimitMs, 2 ** 31 - 1);
    return [
      `set ${scope} statement_timeout = ${Math.ceil(ms)}`,
      ...(checksClients ? [`set ${scope} client_connection_check_interval = 200`] : []),
    ];
  }

  async #keepTransactionOpen(ms: number): Promise<void> {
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

  /** Runs `sql`, the rest of a transaction, then commits, runs `afterwards` and reads the point, all in one round trip. */
  async #commit(
    sql: string,
    timeoutMs: number | null,
    refuse: (error: PgError) => Failure,
    afterwards = '',
  ): Promise<Committed | Failure> {
    const selectPoint = selectPgPoint(this.#facts, 'reached');
    const request = [sql, selectSyncSettings, 'commit', afterwards, selectPoint].join(';');
    const { results, error, notices } = await this.#sendWithin(request, timeoutMs);

    const commitIndex = results.findIndex(({ tag }) => tag === 'COMMIT');
    if (commitIndex === -1) {
      await this.#connection.send('rollback');
      return error!.code === readOnlyState ? refusalOf('not-leader') : refuse(error!);
    }
    const sync = namePgRows(results[commitIndex - 1])[0] as SyncRow;

    // A late cancellation can hit the statements after the commit. The point then needs a request of its own.
    let point =
      error === null
        ? toPgPoint(this.#facts, namePgRows(results.at(-1))[0] as PgPointRow)
        : (await this.locate()).point;
    if (sync.level === 'off' && !this.#facts.isSubscriber) point = await this.#locateUnflushed(point);

    // If the wait for standbys is cancelled, the commit stands, and the server reports success with only a warning.
    const isWaitCancelled = notices.some(({ routine }) => routine === 'SyncRepWaitForLSN');
    if (isWaitCancelled) return { type: 'unknown', code: 'not-replicated', copies: 1, point };

    const copies = 1 + countAwaited(sync);
    const floor = sync.floor === null ? undefined : parseLsn(sync.floor);
    return { type: 'ok', results: results.slice(0, commitIndex - 1), notices, point, floor, copies };
  }

  /** With `synchronous_commit=off`, a commit returns before it is flushed. So its point is the insert position of the WAL. */
  async #locateUnflushed(flushed: LogPoint): Promise<LogPoint> {
    const [row] = await this.#connection.query(
      `select pg_current_wal_insert_lsn() - '0/0' as offset where not pg_is_in_recovery()`,
    );
    return row === undefined ? flushed : { ...flushed, offset: Number(row['offset']) };
  }

  /**
   * Sends a request, and cancels it after `timeoutMs`. PostgreSQL itself has no timeout for a commit's wait for standbys:
   * `statement_timeout` ends before the commit.
   */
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

function succeed(
  { point, floor, copies }: Pick<Committed, 'point' | 'floor' | 'copies'>,
  result: Result,
): DriverOutcome {
  return { type: 'ok', result, point, floor, copies };
}

/** The index of the statement that has failed. */
function findFailed(statements: readonly string[], { error, results }: PgAnswer): number {
  if (error?.position === undefined) return results.length;

  // The server parses all statements before it runs the first. So a syntax error has no results, only a character position.
  let end = 0;
  for (const [index, text] of statements.entries()) {
    end += Array.from(text).length + ';'.length;
    if (Number(error.position) <= end) return index;
  }
  return -1;
}

function refuseKeyOp({ code, message }: PgError): Failure {
  if (code !== missingTable) return refusalOf(keyRefusals[code ?? ''] ?? 'sql-error', message);
  const detail = `the database has no table ${pgKeyTableName} for keys; \`attach --write\` creates it`;
  return refusalOf('unsupported', detail);
}

function refuseSql({ message, detail }: PgError, location = ''): Failure {
  const text = detail === undefined ? message : `${message} (${detail.replace(/\.$/, '')})`;
  return refusalOf('sql-error', text + location);
}

function hasNul(value: unknown): boolean {
  if (typeof value === 'string') return value.includes('\0');
  return typeof value === 'object' && value !== null && Object.values(value).some(hasNul);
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
