/**
 * The part of the MySQL driver that reads GTIDs. It reports the *point* of each read and write: a position in the log that
 * covers it. The point comes from `gtid_executed` alone, which gives the current leadership and a count of transactions.
 */
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import type { Driver, LogRange, OpenDriver } from '../../cluster/servers/driver.ts';
import { parseGtidSet } from '../../replication/log/gtid-set.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { WriteOp } from '../../replication/requests/request.ts';
import { MysqlConnection, nameColumns, type MysqlAnswer } from '../mysql-family/connection.ts';
import { FamilyDriver } from '../mysql-family/driver.ts';
import { isOff, splitMysqlStatements } from '../mysql-family/sql-text.ts';
import { liftMysqlRowLimit } from '../mysql-family/tables.ts';
import type { WriteWatch } from '../mysql-family/watched-write.ts';
import { readMysqlLog } from './binlog.ts';
import { findLogEnd, findOffset, findWriter, isForeign, listMarks } from './lineage.ts';

const selectState = 'SELECT @@gtid_executed, @@server_uuid, @@read_only';
/** `no_tx` counts the commits that no follower has acknowledged, and `wait_sessions` those that wait now. */
const showSemiSync = (...names: readonly string[]): string =>
  `SHOW GLOBAL STATUS WHERE variable_name IN (${names.map((name) => `'Rpl_semi_sync_source_${name}'`).join()})`;
/** These statements never commit by themselves. */
const staysInTransaction = /^(?:insert|replace|update|delete|select|with|do|show|savepoint|\()/;

export const openMysqlDriver: OpenDriver = async (endpoint, signal) => {
  signal.throwIfAborted();
  const connection = new MysqlConnection(endpoint);
  await finishOpening(connection, signal, () => connection.ask(`${liftMysqlRowLimit}, autocommit = 1`));
  return new MysqlDriver(connection);
};

interface ServerState {
  readonly point: LogPoint | null;
  readonly isReadOnly: boolean;
}

class MysqlDriver extends FamilyDriver {
  /** Collecting the status variables is slow, and the condition spares it while no commit runs. */
  protected readonly selectReadPoint = `SELECT @@global.gtid_owned;
    ${showSemiSync('wait_sessions')} AND @@global.gtid_owned <> ''; ${selectState}`;

  async locate(): ReturnType<Driver['locate']> {
    const { point, isReadOnly } = await this.#toState((await this.connection.readRows(selectState))[0]!);
    return { leads: !isReadOnly, point };
  }

  readLog(range: LogRange): ReturnType<Driver['readLog']> {
    return readMysqlLog(this.connection, range);
  }

  /**
   * A point that covers all that the session has read. A transaction becomes visible just before it enters `gtid_executed`,
   * so the running commits (`gtid_owned`) count too. They do not count while a commit waits for a semi-synchronous follower:
   * that commit is still invisible, and holds back all later ones.
   */
  protected async findReadPoint([running, waiting, state]: readonly MysqlAnswer[]): Promise<LogPoint | null> {
    const isCommitWaiting = Number(waiting!.rows[0]?.[1] ?? 0) > 0;
    return (await this.#toState(state!.rows[0]!, isCommitWaiting ? '' : String(running!.rows))).point;
  }

  /** Compares the server's state before and after a write, to tell whether it was logged, and waited for a follower. */
  protected watchWrite(op: WriteOp, isSemiSync: boolean): WriteWatch {
    return {
      observe: [selectState, ...(isSemiSync ? [showSemiSync('no_tx', 'status')] : [])],
      compare: async ([before, syncBefore], [after, syncAfter], mayHaveWritten) => {
        const [executedBefore] = before!.rows[0]!;
        const [executedAfter] = after!.rows[0]!;
        const semiSync = syncAfter?.rows.join() ?? '';
        return {
          // The GTID in a reply would not do here, because the reply to a statement that fails has none.
          hasLogged:
            (mayHaveWritten || mayCommitByItself(op)) && String(executedAfter) !== String(executedBefore),
          point: (await this.#toState(after!.rows[0]!)).point,
          floor: findOffset(parseGtidSet(executedBefore)),
          hasWaited: semiSync.includes('ON') && semiSync === syncBefore?.rows.join(),
        };
      },
    };
  }

  /** Takes the row of `selectState`. `more`: further GTIDs that count. */
  async #toState([executed, ownUuid, readOnly]: readonly unknown[], more = ''): Promise<ServerState> {
    const set = parseGtidSet(executed, more);
    const uuid = String(ownUuid);
    const isReadOnly = !isOff(readOnly);
    // On a server that replab did not start, the log does not say who leads. The UUID of its source stands for that.
    const needsWriter = isForeign(uuid) && listMarks(set).length === 0;
    const [channel] = needsWriter ? nameColumns((await this.connection.ask('SHOW REPLICA STATUS'))[0]!) : [];
    const writer = findWriter(uuid, isReadOnly, (column) => channel?.[column]);
    return { isReadOnly, point: findLogEnd(set, uuid, writer) };
  }
}

function mayCommitByItself(op: WriteOp): boolean {
  if (op.kind !== 'sql') return false;
  const parts = splitMysqlStatements(op.sql, op.params ?? []);
  return typeof parts === 'string' || !parts.every(({ outline }) => staysInTransaction.test(outline));
}
