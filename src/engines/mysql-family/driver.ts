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
  type KeyWriteOp,
  type Op,
  type ReadOp,
  type Result,
  type StateReadOp,
  type WriteOp,
} from '../../replication/requests/request.ts';
import type { OrRefused, Refused, SqlWriteOp } from '../../replication/sql/tables.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  LogRange,
} from '../../cluster/servers/driver.ts';
import type { ReadTable, ScanRequest } from '../../cluster/servers/drivers/table-scan.ts';
import { MysqlError, type MysqlAnswer, type MysqlConnection } from './connection.ts';
import { readMysqlData, scanMysqlTables } from './contents.ts';
import { planMysqlRead, planMysqlWrite } from './keys.ts';
import { runMysqlSql } from './run-sql.ts';
import { readMysqlStoredData } from './stored-data.ts';
import { createKeyTable, hasKeyTable, listMysqlTables } from './tables.ts';
import { WatchedWrite, type WriteWatch } from './watched-write.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';

type Effect = OrRefused<{ readonly result: Result }>;

const errors = { nullValue: 1048, duplicateKey: 1062, deadlock: 1213, duringCommit: 1180 };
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

export abstract class FamilyDriver implements Driver {
  protected readonly connection: MysqlConnection;
  /** The deadline of the operation that runs. */
  #sqlEndMs = Infinity;

  constructor(connection: MysqlConnection) {
    this.connection = connection;
  }

  abstract locate(): ReturnType<Driver['locate']>;
  abstract readLog(range: LogRange): ReturnType<Driver['readLog']>;
  /** The statements that follow a read in the same request, and whose results `findReadPoint` takes. */
  protected abstract readonly selectReadPoint: string;
  /** A point that covers all that the session has read. */
  protected abstract findReadPoint(answers: readonly MysqlAnswer[]): Promise<LogPoint | null>;
  protected abstract watchWrite(op: WriteOp, isSemiSync: boolean): WriteWatch;

  run(op: Op, context: DriverContext): Promise<DriverOutcome> {
    if (op.kind === 'copies') return Promise.resolve({ type: 'refused', code: 'unsupported' });
    this.#sqlEndMs = context.sqlEndMs ?? Infinity;
    if (isWrite(op)) return this.#write(op, context);
    return readsState(op) ? this.#readKeys(op) : this.#read(op);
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

  async #readKeys(op: StateReadOp): Promise<DriverOutcome> {
    const { sql, toResult } = planMysqlRead(op);
    const { answers, error } = await this.connection.askUntilError(`${sql}; ${this.selectReadPoint}`);
    if (error !== null) return refuse(toRefusal(error));
    return this.#finishRead(toResult(answers[0]!.rows), answers.slice(1));
  }

  async #read(op: ReadOp): Promise<DriverOutcome> {
    const effect = await this.#runRead(op).catch(toRefusal);
    const [, ...answers] = await this.connection.ask(`ROLLBACK; ${this.selectReadPoint}`);
    return effect.ok ? this.#finishRead(effect.result, answers) : refuse(effect);
  }

  async #finishRead(result: Result, pointAnswers: readonly MysqlAnswer[]): Promise<DriverOutcome> {
    const point = await this.findReadPoint(pointAnswers);
    return point === null ? noData : { type: 'ok', result, point, copies: 1 };
  }

  async #runRead(op: ReadOp): Promise<Effect> {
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
    const write = new WatchedWrite(this.connection, this.watchWrite(op, followers > 0));
    const effect = await this.#commit(op, write).catch(toRefusal);
    const trace = await write.end();
    if (!effect.ok && trace?.hasLogged !== true) return refuse(effect);
    if (!effect.ok)
      return {
        type: 'unknown',
        code: 'partly-done',
        detail: effect.detail ?? 'the server stopped taking writes',
      };
    const { hasLogged, point, floor, hasWaited } = trace!;
    const copies = hasLogged && hasWaited ? followers + 1 : 1;
    return point === null ? noData : { type: 'ok', result: effect.result, point, floor, copies };
  }

  /** Runs the write and commits. A write of keys is repeated if it has lost a race with another client. */
  async #commit(op: WriteOp, write: WatchedWrite): Promise<Effect> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await (op.kind === 'sql' ? this.#commitSql(op, write) : commitKeys(op, write));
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

  async #commitSql(op: SqlWriteOp, write: WatchedWrite): Promise<Effect> {
    // The user's SQL may give any number of results, so it shares no request with the observations.
    await write.ask();
    const effect = await runMysqlSql(this.connection, op, this.#sqlEndMs);
    if (!effect.ok) return effect;
    if (op.holdMs !== undefined) await write.ask(`DO SLEEP(${op.holdMs / 1000})`);
    await write.commit([]);
    return effect;
  }
}

async function commitKeys(op: KeyWriteOp, write: WatchedWrite): Promise<Effect> {
  const plan = await planMysqlWrite(op, async (sql) => (await write.ask(sql))[0]!.rows);
  try {
    if (plan.ok) await write.commit(plan.statements);
    return plan;
  } catch (error) {
    // A write of keys assigns NULL only to fail on a collision with another key: see `updateSameKey` in keys.ts.
    if (!(error instanceof MysqlError) || error.errno !== errors.nullValue) throw error;
    return {
      ok: false,
      code: 'sql-error',
      detail: 'the write collides with another key in a unique index of replab_kv',
    };
  }
}
