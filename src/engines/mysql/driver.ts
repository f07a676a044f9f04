/**
 * The part of the MySQL driver that reads GTIDs. It reports the *point* of each read and write: a position in the log that
 * covers it. The point comes from `gtid_executed` alone, which gives the current leadership and a count of transactions.
 */
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import type { Driver, LogRange, OpenDriver } from '../../cluster/servers/driver.ts';
import { parseGtidSet } from '../../replication/log/gtid-set.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { WriteOp } from '../../replication/requests/request.ts';
import { MysqlConnection, nameColumns } from '../mysql-family/connection.ts';
import { FamilyDriver, type WriteWatch } from '../mysql-family/driver.ts';
import { isOff, splitMysqlStatements } from '../mysql-family/sql-text.ts';
import { liftMysqlRowLimit } from '../mysql-family/tables.ts';
import { readMysqlLog } from './binlog.ts';
import { findLogEnd, findWriter, isForeign, listMarks } from './lineage.ts';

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
  readonly executed: string;
  readonly point: LogPoint | null;
  readonly isReadOnly: boolean;
}

class MysqlDriver extends FamilyDriver {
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
  protected async findReadPoint(sqlPrefix: string): Promise<LogPoint | null> {
    const answers = await this.connection.ask(`${sqlPrefix} SELECT @@global.gtid_owned; ${selectState}`);
    const running = String(answers.at(-2)!.rows);
    const state = answers.at(-1)!.rows[0]!;
    if (running === '') return (await this.#toState(state)).point;

    const [waiting, later] = await this.connection.ask(`${showSemiSync('wait_sessions')}; ${selectState}`);
    const isCommitWaiting = Number(waiting!.rows[0]?.[1] ?? 0) > 0;
    return (await this.#toState(later!.rows[0]!, isCommitWaiting ? '' : running)).point;
  }

  /** Compares the server's state before and after a write, to tell whether it was logged, and waited for a follower. */
  protected async watchWrite(op: WriteOp, isSemiSync: boolean): Promise<WriteWatch> {
    const observe = async (sql: string): Promise<ServerState & { semiSync: string; hasWarned: boolean }> => {
      const answers = await this.connection.ask(
        [sql, ...(isSemiSync ? [showSemiSync('no_tx', 'status')] : []), selectState].join(';'),
      );
      const semiSync = isSemiSync ? answers.at(-2)!.rows.join() : '';
      return {
        ...(await this.#toState(answers.at(-1)!.rows[0]!)),
        semiSync,
        hasWarned: answers[0]!.warnings !== 0,
      };
    };
    const before = await observe('SET autocommit = 0');
    return {
      isReadOnly: before.isReadOnly,
      end: async (hasCommitted) => {
        const after = await observe('ROLLBACK; SET autocommit = 1');
        // The GTID in a reply would not do here, because the reply to a statement that fails has none.
        // A rollback warns if it has left changes of MyISAM tables.
        const mayHaveLogged = hasCommitted || after.hasWarned || mayCommitByItself(op);
        return {
          hasLogged: mayHaveLogged && after.executed !== before.executed,
          point: after.point,
          floor: before.point?.offset,
          hasWaited: after.semiSync.includes('ON') && after.semiSync === before.semiSync,
        };
      },
    };
  }

  /** Takes the row of `selectState`. `more`: further GTIDs that count. */
  async #toState([executed, ownUuid, readOnly]: readonly unknown[], more = ''): Promise<ServerState> {
    const set = parseGtidSet(executed, more);
    const uuid = String(ownUuid);
    const state = { executed: String(executed), isReadOnly: !isOff(readOnly) };
    // On a server that replab did not start, the log does not say who leads. The UUID of its source stands for that.
    const needsWriter = isForeign(uuid) && listMarks(set).length === 0;
    const [channel] = needsWriter ? nameColumns((await this.connection.ask('SHOW REPLICA STATUS'))[0]!) : [];
    const writer = findWriter(uuid, state.isReadOnly, (column) => channel?.[column]);
    return { ...state, point: findLogEnd(set, uuid, writer) };
  }
}

function mayCommitByItself(op: WriteOp): boolean {
  if (op.kind !== 'sql') return false;
  const parts = splitMysqlStatements(op.sql, op.params ?? []);
  return typeof parts === 'string' || !parts.every(({ outline }) => staysInTransaction.test(outline));
}
