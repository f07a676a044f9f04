/**
 * Runs replab's operations on one connection to MariaDB or MySQL. A subclass supplies all that reads GTIDs.
 * Besides its result, an operation reports a *point* (a position in the binary log that covers it) and `copies` (how many
 * servers are known to have the write). For that, a write observes the session before and after its transaction. If it fails
 * although the log has grown, as with `CREATE TABLE …; bad statement`, the outcome is `unknown` and not `refused`.
 */
import { parseDuration } from '../../lib/duration.ts';
import type { DataChoice, StoredData } from '../../model/dataset.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import {
  isWrite,
  readsState,
  type Op,
  type ReadOp,
  type Result,
  type WriteOp,
} from '../../replication/requests/request.ts';
import type { OrRefused, Refused } from '../../replication/sql/tables.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  LogRange,
} from '../../cluster/servers/driver.ts';
import type { ReadTable, ScanRequest } from '../../cluster/servers/drivers/table-scan.ts';
import { MysqlError, type MysqlConnection } from './connection.ts';
import { readMysqlData, scanMysqlTables } from './contents.ts';
import { readMysqlKeys, writeMysqlKeys } from './keys.ts';
import { runMysqlSql } from './run-sql.ts';
import { readMysqlStoredData } from './stored-data.ts';
import { createKeyTable, hasKeyTable, listMysqlTables } from './tables.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';

type Effect = OrRefused<{ readonly result: Result }>;

const errors = { duplicateKey: 1062, deadlock: 1213, duringCommit: 1180 };
/** 1290 says that some option prevents the statement, so only its message tells that the server is read-only. */
const readOnlyErrors: ReadonlySet<number> = new Set([1290, 1836]);
const maxAttempts = 20;
const noData = { type: 'refused', code: 'copying' } as const;

function refuse({ code, detail }: Refused): DriverOutcome {
  return { type: 'refused', code, ...(detail === undefined ? {} : { detail }) };
}

function toRefusal(error: unknown): Refused {
  if (!(error instanceof MysqlError)) throw error;
  const isReadOnly = readOnlyErrors.has(error.errno) && /read.only/.test(error.message);
  return isReadOnly
    ? { ok: false, code: 'not-leader' }
    : { ok: false, code: 'sql-error', detail: error.message };
}

/** The state of a session just before a write, which has turned autocommit off. */
export interface WriteWatch {
  readonly isReadOnly: boolean;
  /** Rolls back what is still open, and turns autocommit on again. */
  end(hasCommitted: boolean): Promise<{
    /** The write has added a transaction to the binary log. */
    readonly hasLogged: boolean;
    readonly point: LogPoint | null;
    /** An offset that the log had reached before the write's transaction. */
    readonly floor: number | undefined;
    /**
     * The commit has waited for its followers. A client is not told when semi-synchronous replication falls back to
     * asynchronous, so this is true only if the server has counted no unacknowledged commit meanwhile.
     */
    readonly hasWaited: boolean;
  }>;
}

export abstract class FamilyDriver implements Driver {
  protected readonly connection: MysqlConnection;
  /** The deadline of the operation that runs. */
  #sqlEndMs = Infinity;

  constructor(connection: MysqlConnection) {
    this.connection = connection;
  }

  abstract locate(): ReturnType<Driver['locate']>;
  abstract readLog(range: LogRange): ReturnType<Driver['readLog']>;
  /** A point that covers all that the session has read. `first`: statements to send before, each with its semicolon. */
  protected abstract findReadPoint(first: string): Promise<LogPoint | null>;
  /** Without autocommit, a new transaction begins after each statement that commits by itself, as CREATE TABLE does. */
  protected abstract watchWrite(op: WriteOp, isSemiSync: boolean): Promise<WriteWatch>;

  run(op: Op, context: DriverContext): Promise<DriverOutcome> {
    if (op.kind === 'copies') return Promise.resolve({ type: 'refused', code: 'unsupported' });
    this.#sqlEndMs = context.sqlEndMs ?? Infinity;
    return isWrite(op) ? this.#write(op, context) : this.#read(op);
  }

  async readContents(isAttached = false, readTable?: ReadTable): Promise<EngineContents> {
    const { point } = await this.locate();
    return { point, ...(await readMysqlData(this.connection, isAttached, readTable)) };
  }

  scanTables(request: ScanRequest): Promise<void> {
    return scanMysqlTables(this.connection, request);
  }

  async createKeyTable(): Promise<void> {
    // Even with IF NOT EXISTS, each of these goes into the binary log, and needs the right to create.
    if (!(await hasKeyTable(this.connection)))
      await this.connection.ask(`CREATE DATABASE IF NOT EXISTS replab; ${createKeyTable}`);
  }

  readStoredData(only?: DataChoice, readTable?: ReadTable): Promise<StoredData> {
    return readMysqlStoredData(this.connection, only, readTable);
  }

  isOpen(): boolean {
    return this.connection.isOpen;
  }

  close(): void {
    this.connection.close();
  }

  async #read(op: ReadOp): Promise<DriverOutcome> {
    const effect = await this.#runRead(op).catch(toRefusal);
    const point = await this.findReadPoint(op.kind === 'query' ? 'ROLLBACK;' : '');
    if (!effect.ok) return refuse(effect);
    return point === null ? noData : { type: 'ok', result: effect.result, point, copies: 1 };
  }

  async #runRead(op: ReadOp): Promise<Effect> {
    if (readsState(op)) return { ok: true, result: await readMysqlKeys(this.connection, op) };
    if (op.kind === 'tables') return { ok: true, result: await listMysqlTables(this.connection) };
    if (op.kind !== 'query') return { ok: false, code: 'unsupported' };
    await this.connection.ask('START TRANSACTION READ ONLY');
    return runMysqlSql(this.connection, op, this.#sqlEndMs);
  }

  /** The server has no limit for the wait of one commit, so the driver ends the wait. */
  async #write(op: WriteOp, { options, members }: DriverContext): Promise<DriverOutcome> {
    const followers = countSyncFollowers(options, members);
    if (followers === 0) return this.#transact(op, 0);
    let hasTimedOut = false;
    const limitMs =
      parseDuration(options['write-timeout'] ?? '5s')! + (op.kind === 'sql' ? (op.holdMs ?? 0) : 0);
    const timer = setTimeout(() => {
      hasTimedOut = true;
      this.close();
    }, limitMs);
    try {
      return await this.#transact(op, followers);
    } catch (error) {
      if (hasTimedOut) return { type: 'unknown', code: 'not-replicated' };
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  async #transact(op: WriteOp, followers: number): Promise<DriverOutcome> {
    const watch = await this.watchWrite(op, followers > 0);
    const effect = watch.isReadOnly
      ? ({ ok: false, code: 'not-leader' } as const)
      : await this.#commit(op).catch(toRefusal);
    const { hasLogged, point, floor, hasWaited } = await watch.end(effect.ok);
    if (!effect.ok && !hasLogged) return refuse(effect);
    if (!effect.ok)
      return {
        type: 'unknown',
        code: 'partly-done',
        detail: effect.detail ?? 'the server stopped taking writes',
      };
    const copies = hasLogged && hasWaited ? followers + 1 : 1;
    return point === null ? noData : { type: 'ok', result: effect.result, point, floor, copies };
  }

  /** Runs the write and commits. A write of keys is repeated if it has lost a race with another client. */
  async #commit(op: WriteOp): Promise<Effect> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const effect = await (op.kind === 'sql'
          ? runMysqlSql(this.connection, op, this.#sqlEndMs)
          : writeMysqlKeys(this.connection, op));
        if (!effect.ok) return effect;
        if (op.kind === 'sql' && op.holdMs !== undefined)
          await this.connection.ask(`DO SLEEP(${op.holdMs / 1000})`);
        await this.connection.ask('COMMIT');
        return effect;
      } catch (error) {
        const errno = error instanceof MysqlError ? error.errno : null;
        // The transaction may be in the binary log already, so this is no refusal.
        if (errno === errors.duringCommit) this.close();
        const hasLostRace = errno === errors.deadlock || errno === errors.duplicateKey;
        // An index or a trigger of a user can refuse the write every time.
        if (!hasLostRace || op.kind === 'sql' || attempt === maxAttempts) throw error;
        await this.connection.ask('ROLLBACK');
      }
    }
  }
}
