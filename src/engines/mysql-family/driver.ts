import { parseDuration } from '../../lib/duration.ts';
import type { LogPoint } from '../../replication/log-point.ts';
import {
  isWrite,
  readsState,
  type Op,
  type ReadOp,
  type Result,
  type WriteOp,
} from '../../replication/request.ts';
import type { OrRefused, Refused } from '../../replication/sql/tables.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  LogRange,
  OpenDriver,
} from '../../cluster/servers/driver.ts';
import { readBinlog } from './binlog.ts';
import { MysqlConnection, MysqlError } from './connection.ts';
import { findLastGtid } from '../mariadb/gtid.ts';
import { readMysqlKeys, writeMysqlKeys } from './keys.ts';
import { runMysqlSql } from './run-sql.ts';
import { liftMysqlRowLimit, listMysqlTables, readMysqlData } from './tables.ts';
import { finishOpening } from '../../cluster/servers/closing.ts';

type Effect = OrRefused<{ readonly result: Result }>;

const errors = { duplicateKey: 1062, deadlock: 1213, readOnly: 1290, duringCommit: 1180 };
const maxAttempts = 20;
const noData = { type: 'refused', code: 'copying' } as const;

/** `gtid_binlog_pos` grows before a transaction becomes visible, so it covers all that a read has seen. */
const selectPositions =
  'SELECT @@gtid_domain_id, @@gtid_binlog_pos, @@gtid_slave_pos, @@last_gtid, @@read_only';
/** With LIKE, the server computes only the variables that match; with WHERE it computes all. */
const showSemiSync = ['no_tx', 'status'].map(
  (name) => `SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_${name}'`,
);

export const openMariaDriver: OpenDriver = async (endpoint, signal) => {
  signal.throwIfAborted();
  const connection = new MysqlConnection(endpoint);
  const setUp = `${liftMysqlRowLimit}, autocommit = 1; SHOW VARIABLES LIKE 'innodb_snapshot_isolation'`;
  const found = await finishOpening(connection, signal, () => connection.readRows(setUp));
  return new MysqlDriver(connection, found.length > 0);
};

/** A server that has its own domain takes writes before that domain has a transaction. */
function toPoint(domain: unknown, ...lists: readonly unknown[]): LogPoint | null {
  const gtid = findLastGtid(Number(domain), ...lists);
  if (gtid !== null) return { branch: String(gtid.server), offset: gtid.sequence };
  return Number(domain) === 0 ? null : { branch: String(domain), offset: 0 };
}

function refuse({ code, detail }: Refused): DriverOutcome {
  return { type: 'refused', code, ...(detail === undefined ? {} : { detail }) };
}

function toRefusal(error: unknown): Refused {
  if (!(error instanceof MysqlError)) throw error;
  const isReadOnly = error.errno === errors.readOnly && /read.only/.test(error.message);
  return isReadOnly
    ? { ok: false, code: 'not-leader' }
    : { ok: false, code: 'sql-error', detail: error.message };
}

class MysqlDriver implements Driver {
  readonly #connection: MysqlConnection;
  readonly #hasSnapshotIsolation: boolean;
  /** The deadline of the operation that runs. */
  #sqlEndMs = Infinity;

  constructor(connection: MysqlConnection, hasSnapshotIsolation: boolean) {
    this.#hasSnapshotIsolation = hasSnapshotIsolation;
    this.#connection = connection;
  }

  run(op: Op, context: DriverContext): Promise<DriverOutcome> {
    if (op.kind === 'copies') return Promise.resolve({ type: 'refused', code: 'unsupported' });
    this.#sqlEndMs = context.sqlEndMs ?? Infinity;
    return isWrite(op) ? this.#write(op, context) : this.#read(op);
  }

  async locate(): ReturnType<Driver['locate']> {
    // `gtid_current_pos` covers only visible transactions of others. The second statement waits for a running commit.
    const [answer] = await this.#connection.ask(
      'SELECT @@gtid_domain_id, @@gtid_current_pos, @@read_only; SHOW MASTER STATUS',
    );
    const [domain, position, readOnly] = answer!.rows[0]!;
    return { leads: isOff(readOnly), point: toPoint(domain, position) };
  }

  async readContents(): Promise<EngineContents> {
    const { point } = await this.locate();
    return { point, ...(await readMysqlData(this.#connection)) };
  }

  readLog(range: LogRange): ReturnType<Driver['readLog']> {
    return readBinlog(this.#connection, range);
  }

  isOpen(): boolean {
    return this.#connection.isOpen;
  }

  close(): void {
    this.#connection.close();
  }

  async #read(op: ReadOp): Promise<DriverOutcome> {
    const effect = await this.#answer(op).catch(toRefusal);
    const [row] = await this.#connection.readRows(
      `${op.kind === 'query' ? 'ROLLBACK;' : ''} ${selectPositions}`,
    );
    const point = toPoint(row![0], row![1], row![2]);
    if (!effect.ok) return refuse(effect);
    return point === null ? noData : { type: 'ok', result: effect.result, point, copies: 1 };
  }

  async #answer(op: ReadOp): Promise<Effect> {
    if (readsState(op)) return { ok: true, result: await readMysqlKeys(this.#connection, op) };
    if (op.kind === 'tables') return { ok: true, result: await listMysqlTables(this.#connection) };
    if (op.kind !== 'query') return { ok: false, code: 'unsupported' };
    await this.#connection.ask('START TRANSACTION READ ONLY');
    return runMysqlSql(this.#connection, op, this.#sqlEndMs);
  }

  /** The server has no limit for the wait of one commit, so the driver ends the wait. */
  async #write(op: WriteOp, { options }: DriverContext): Promise<DriverOutcome> {
    if (options['sync'] !== '1') return this.#transact(op, false);
    let isOver = false;
    const limitMs =
      parseDuration(options['write-timeout'] ?? '5s')! + (op.kind === 'sql' ? (op.holdMs ?? 0) : 0);
    const timer = setTimeout(() => {
      isOver = true;
      this.close();
    }, limitMs);
    try {
      return await this.#transact(op, true);
    } catch (error) {
      if (isOver) return { type: 'unknown', code: 'not-replicated' };
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  async #transact(op: WriteOp, isSemiSync: boolean): Promise<DriverOutcome> {
    // Snapshot isolation refuses a write of a key that has waited for the lock of another one. READ COMMITTED would
    // avoid that too, but does not work with a statement log. The SQL of users keeps the server's setting.
    const isolate = (value: string): string =>
      this.#hasSnapshotIsolation && op.kind !== 'sql' ? `, innodb_snapshot_isolation = ${value}` : '';
    // Without autocommit, a new transaction begins after each statement that commits by itself, as CREATE TABLE does.
    const before = await this.#observe(`SET autocommit = 0${isolate('OFF')}`, isSemiSync);
    const effect = before.isReadOnly
      ? ({ ok: false, code: 'not-leader' } as const)
      : await this.#commit(op).catch(toRefusal);
    const after = await this.#observe(`ROLLBACK; SET autocommit = 1${isolate('DEFAULT')}`, isSemiSync);
    const hasLogged = after.own !== before.own;
    if (!effect.ok && !hasLogged) return refuse(effect);
    if (!effect.ok)
      return {
        type: 'unknown',
        code: 'partly-done',
        detail: effect.detail ?? 'the server stopped taking writes',
      };
    const point = hasLogged ? toPoint(after.domain, after.own) : after.end;
    // The client is not told about a fallback. A follower has the write if the server counted none meanwhile.
    const isCopied = hasLogged && after.semiSync.includes('ON') && after.semiSync === before.semiSync;
    return point === null ? noData : { type: 'ok', result: effect.result, point, copies: isCopied ? 2 : 1 };
  }

  async #commit(op: WriteOp): Promise<Effect> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const effect = await (op.kind === 'sql'
          ? runMysqlSql(this.#connection, op, this.#sqlEndMs)
          : writeMysqlKeys(this.#connection, op));
        if (!effect.ok) return effect;
        if (op.kind === 'sql' && op.holdMs !== undefined)
          await this.#connection.ask(`DO SLEEP(${op.holdMs / 1000})`);
        await this.#connection.ask('COMMIT');
        return effect;
      } catch (error) {
        const errno = error instanceof MysqlError ? error.errno : null;
        // The transaction may be in the binary log already, so this is no refusal.
        if (errno === errors.duringCommit) this.close();
        const hasLostRace = errno === errors.deadlock || errno === errors.duplicateKey;
        // An index or a trigger of a user can refuse the write every time.
        if (!hasLostRace || op.kind === 'sql' || attempt === maxAttempts) throw error;
        await this.#connection.ask('ROLLBACK');
      }
    }
  }

  async #observe(
    first: string,
    isSemiSync: boolean,
  ): Promise<{ domain: unknown; own: unknown; end: LogPoint | null; isReadOnly: boolean; semiSync: string }> {
    const answers = await this.#connection.ask(
      [first, ...(isSemiSync ? showSemiSync : []), selectPositions].join(';'),
    );
    const [domain, logged, applied, own, readOnly] = answers.at(-1)!.rows[0]!;
    const semiSync = answers
      .slice(0, -1)
      .flatMap(({ rows }) => rows)
      .join();
    return { domain, own, end: toPoint(domain, logged, applied), isReadOnly: !isOff(readOnly), semiSync };
  }
}

/** Newer versions show `read_only` as a word. */
function isOff(value: unknown): boolean {
  return ['0', 'OFF'].includes(String(value));
}
