/**
 * Returns a running MariaDB or MySQL server to its baseline between the runs of a sweep, without a restart. `keep` copies each
 * table into a temporary table. After a run that has inserted an order, `restore` deletes that row, and sets AUTO_INCREMENT back.
 * Each server restores its own rows, without the binary log. So the result depends on neither the log's format nor a filter,
 * and no commit waits for a follower. All logs must end at one position before and after.
 * If the result would not be exact, a method throws. The sweep then prints that reason, and resets from copies of the disks.
 */
import { isDeepStrictEqual } from 'node:util';
import { pollUntil } from '../../../cluster/os/poll.ts';
import type { RowReset } from '../../../cluster/servers/baseline-control.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { notOfMysqlSystem } from '../../../lib/sql/mysql.ts';
import { listUserDatabases } from '../accounts.ts';
import { keepAdminConnection, type FamilyAdmin, type ReopeningConnection } from '../admin.ts';
import { mysqlAdmin, type MysqlConnection } from '../connection.ts';
import { pickSql, quoteMysqlName } from '../sql-text.ts';
import { listScannedTables, omitGenerated, scannedKeyTable } from '../tables.ts';
import { listSystemTables, readOuterState } from './outer-state.ts';
import {
  copyRows,
  copySettings,
  readTableState,
  restoreRows,
  type CopiedTable,
  type TableState,
} from './table-copy.ts';

/** A baseline's limits. Each reset hashes all values, so with more a restart can be faster, above all MariaDB's. */
const selectMaxValues = `SELECT ${pickSql('100000', '400000')}`;
const maxBytes = 16 * 2 ** 20;

/** Objects that rule this reset out, because they have a state beside their rows, or change data without a client. */
const selectObstacles = `
  SELECT CONCAT(table_name, ', which is not a plain InnoDB table') FROM information_schema.tables WHERE table_schema ${notOfMysqlSystem}
    AND table_type <> 'VIEW' AND (table_type <> 'BASE TABLE' OR engine <> 'InnoDB');
  SELECT CONCAT('the event ', event_name) FROM information_schema.events WHERE status = 'ENABLED'`;

/**
 * Indexes that DELETE and INSERT cannot restore exactly, as patterns for SHOW CREATE TABLE. Deleted rows stay in a
 * full-text index, and change the ranks of a search. In the other two, a DELETE misses its entry if the expression
 * depends on the session, as on its time zone.
 */
const inexactIndexes: Readonly<Record<string, RegExp>> = {
  'a full-text index': /^ *FULLTEXT /m,
  'an index on a virtual column': /^ *(`.+?`) .* VIRTUAL\b[^]*^[ A-Z]*KEY .*[(,]\1/m,
  'an index on an expression': /^[ A-Z]*KEY .*[(,]\(/m,
};

const selectClients = `SELECT id FROM information_schema.processlist
  WHERE user NOT IN ('${mysqlAdmin}', 'system user', 'event_scheduler')`;

interface SavedBaseline {
  /** The copies end with this session, and no other one sees them. */
  readonly connection: MysqlConnection;
  readonly tables: ReadonlyMap<CopiedTable, TableState>;
  readonly systemTables: readonly string[];
  readonly outerState: ReadonlySet<string>;
}

export class MysqlRowReset implements RowReset {
  readonly #node: ServerNode;
  readonly #admin: FamilyAdmin;
  readonly #session: ReopeningConnection;
  #saved: SavedBaseline | null = null;

  constructor(node: ServerNode, admin: FamilyAdmin) {
    this.#node = node;
    this.#admin = admin;
    this.#session = keepAdminConnection(node);
  }

  async readPosition(): Promise<string> {
    return String(
      await this.#session().readRows(`SELECT ${pickSql('@@gtid_binlog_pos', '@@gtid_executed')}`),
    );
  }

  async keep(): Promise<void> {
    this.close();
    const connection = this.#session();
    await connection.ask(copySettings);
    const [obstacle] = (await connection.ask(selectObstacles)).flatMap(({ rows }) => rows);
    if (obstacle !== undefined) throw new Error(`the baseline has ${String(obstacle)}`);

    const listed = await listTables(connection);
    await requireSmall(connection, listed);
    const tables = new Map<CopiedTable, TableState>();
    for (const table of listed) {
      await copyRows(connection, table);
      tables.set(table, await readTableState(connection, table));
    }
    const systemTables = await listSystemTables(connection);
    this.#saved = {
      connection,
      tables,
      systemTables,
      outerState: await readOuterState(connection, systemTables),
    };
  }

  async lockOutClients(): Promise<void> {
    await this.#node.admitClients(false);
    // A killed session stays in the list until it has rolled back.
    const areGone = async (): Promise<boolean> => {
      await this.#admin.closeClients();
      return (await this.#session().readRows(selectClients)).length === 0;
    };
    if (!(await pollUntil(areGone, { pauseMs: 2, withinMs: 1000 })))
      throw new Error('a session does not end');
  }

  admitClients(): Promise<void> {
    return this.#node.admitClients(true);
  }

  async restore(): Promise<void> {
    const { connection, tables, systemTables, outerState } = this.#saved!;
    for (const [table, saved] of tables) await restoreTable(connection, table, saved);

    // This comes last, so that it also checks the triggers that were created again.
    const changed = (await readOuterState(connection, systemTables)).symmetricDifference(outerState);
    const names = new Set(Array.from(changed, (fact) => (JSON.parse(fact) as string[])[0]));
    if (names.has('Com_stop_slave') || names.has('Com_replica_stop'))
      throw new Error('replication was stopped or changed, as by --lag');
    if (names.size > 0)
      throw new Error(`a run has changed more than rows (${[...names].slice(0, 3).join(', ')})`);
  }

  close(): void {
    this.#session.close();
  }
}

async function listTables(connection: MysqlConnection): Promise<readonly CopiedTable[]> {
  const tables = [{ ...scannedKeyTable, database: 'replab' }];
  for (const database of await listUserDatabases(connection))
    for (const table of await listScannedTables(connection, database)) tables.push({ ...table, database });
  return tables.map((table, i) => ({
    ...omitGenerated(table),
    database: table.database,
    copy: `replab.replab_baseline_${i}`,
    generated: table.types.filter(({ isGenerated }) => isGenerated),
  }));
}

/** Throws if the tables exceed the size limits. It counts rows, because the server's statistics lag behind a load. */
async function requireSmall(connection: MysqlConnection, tables: readonly CopiedTable[]): Promise<void> {
  const maxValues = Number(await connection.readRows(selectMaxValues));
  let count = 0;
  let bytes = 0;
  for (const { path, columns } of tables) {
    const length = columns.map((column) => `IFNULL(LENGTH(${quoteMysqlName(column)}), 0)`).join(' + ');
    const [size] = await connection.readRows(
      `SELECT COUNT(*), SUM(bytes) FROM (SELECT ${length} AS bytes FROM ${path} LIMIT ${maxValues + 1}) sizes`,
    );
    count += Number(size![0]) * columns.length;
    bytes += Number(size![1]);
    if (count > maxValues || bytes > maxBytes)
      throw new Error(`the baseline has more than ${count > maxValues ? `${maxValues} values` : '16 MiB'}`);
  }
}

async function restoreTable(
  connection: MysqlConnection,
  table: CopiedTable,
  saved: TableState,
): Promise<void> {
  const found = await readTableState(connection, table);
  if (isDeepStrictEqual(found, saved)) return;

  if (found.definition !== saved.definition) throw new Error(`a run has altered ${table.path}`);
  for (const [name, pattern] of Object.entries(inexactIndexes))
    if (pattern.test(saved.definition)) throw new Error(`${table.path} has ${name}`);
  if (table.key.some((column) => !table.columns.includes(column)))
    throw new Error(`${table.path} has a generated primary key`);

  if (found.sum !== saved.sum) await restoreRows(connection, table);
  if (found.counter !== saved.counter)
    await connection.ask(`ALTER TABLE ${table.path} AUTO_INCREMENT = ${saved.counter}`);
  if (!isDeepStrictEqual(await readTableState(connection, table), saved))
    throw new Error(`${table.path} differs from the baseline after a restore`);
}
