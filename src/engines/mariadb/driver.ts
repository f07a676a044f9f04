/**
 * The part of the MariaDB driver that reads GTIDs. It reports the *point* of each read and write: a position in the log that
 * covers it. The GTID `0-2-17` is the point `{ branch: '2', offset: 17 }`.
 */
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import type { Driver, LogRange, OpenDriver } from '../../cluster/servers/driver.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { WriteOp } from '../../replication/requests/request.ts';
import { MysqlConnection, type MysqlAnswer } from '../mysql-family/connection.ts';
import { FamilyDriver } from '../mysql-family/driver.ts';
import { isOff } from '../mysql-family/sql-text.ts';
import { liftMysqlRowLimit } from '../mysql-family/tables.ts';
import type { WriteWatch } from '../mysql-family/watched-write.ts';
import { readMariaLog } from './binlog.ts';
import { findLastGtid } from './gtid.ts';

/** `gtid_binlog_pos` grows before a transaction becomes visible, so it covers all that a read has seen. */
const selectPositions = 'SELECT @@gtid_domain_id, @@gtid_binlog_pos, @@gtid_slave_pos, @@last_gtid';
/** With LIKE, the server computes only the variables that match; with WHERE it computes all. */
const showSemiSync = ['no_tx', 'status'].map(
  (name) => `SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_${name}'`,
);

export const openMariaDriver: OpenDriver = async (endpoint, signal) => {
  signal.throwIfAborted();
  const connection = new MysqlConnection(endpoint);
  const setUp = `${liftMysqlRowLimit}, autocommit = 1; SHOW VARIABLES LIKE 'innodb_snapshot_isolation'`;
  const found = await finishOpening(connection, signal, () => connection.readRows(setUp));
  return new MariaDriver(connection, found.length > 0);
};

/** A server that has its own domain takes writes before that domain has a transaction. */
function toPoint(domain: unknown, ...lists: readonly unknown[]): LogPoint | null {
  const gtid = findLastGtid(Number(domain), ...lists);
  if (gtid !== null) return { branch: String(gtid.server), offset: gtid.sequence };
  return Number(domain) === 0 ? null : { branch: String(domain), offset: 0 };
}

interface SessionState {
  readonly domain: unknown;
  /** The last transaction that this session has logged. */
  readonly lastGtid: unknown;
  readonly end: LogPoint | null;
  /** Whether semi-synchronous replication is ON, and the number of commits that no follower has acknowledged. */
  readonly semiSync: string;
}

/** Takes the results of `selectPositions`, and of `showSemiSync` if it has followed. */
function toSessionState([positions, ...status]: readonly MysqlAnswer[]): SessionState {
  const [domain, logged, applied, lastGtid] = positions!.rows[0]!;
  const semiSync = status.flatMap(({ rows }) => rows).join();
  return { domain, lastGtid, end: toPoint(domain, logged, applied), semiSync };
}

class MariaDriver extends FamilyDriver {
  protected readonly selectReadPoint = selectPositions;
  readonly #hasSnapshotIsolation: boolean;

  constructor(connection: MysqlConnection, hasSnapshotIsolation: boolean) {
    super(connection);
    this.#hasSnapshotIsolation = hasSnapshotIsolation;
  }

  async locate(): ReturnType<Driver['locate']> {
    // `gtid_current_pos` covers only visible transactions of others. The second statement waits for a running commit.
    const [answer] = await this.connection.ask(
      'SELECT @@gtid_domain_id, @@gtid_current_pos, @@read_only; SHOW MASTER STATUS',
    );
    const [domain, position, readOnly] = answer!.rows[0]!;
    return { leads: isOff(readOnly), point: toPoint(domain, position) };
  }

  readLog(range: LogRange): ReturnType<Driver['readLog']> {
    return readMariaLog(this.connection, range);
  }

  protected findReadPoint(answers: readonly MysqlAnswer[]): Promise<LogPoint | null> {
    return Promise.resolve(toSessionState(answers).end);
  }

  protected watchWrite(op: WriteOp, isSemiSync: boolean): WriteWatch {
    return {
      observe: [selectPositions, ...(isSemiSync ? showSemiSync : [])],
      // Snapshot isolation, which is on in 11.8, would fail a concurrent `incr` or `cas` that has waited for a lock. READ
      // COMMITTED would avoid that too, but does not work with a statement log. The SQL of users keeps the server's setting.
      turnsOff: this.#hasSnapshotIsolation && op.kind !== 'sql' ? 'innodb_snapshot_isolation' : undefined,
      compare: (answersBefore, answersAfter) => {
        const before = toSessionState(answersBefore);
        const after = toSessionState(answersAfter);
        const hasLogged = after.lastGtid !== before.lastGtid;
        const point = hasLogged ? toPoint(after.domain, after.lastGtid) : after.end;
        return Promise.resolve({
          hasLogged,
          point,
          // The GTID is that of the write itself.
          floor: hasLogged && point !== null ? point.offset - 1 : undefined,
          hasWaited: after.semiSync.includes('ON') && after.semiSync === before.semiSync,
        });
      },
    };
  }
}
