import type { EngineContents, UnreadPart } from '../../cluster/servers/driver.ts';
import {
  explainRefusal,
  readTableRows,
  type ReadTable,
  type ScanRequest,
  type TableScan,
} from '../../cluster/servers/drivers/table-scan.ts';
import { listOwnDatabases } from './accounts.ts';
import type { MysqlConnection } from './connection.ts';
import { hashMysqlRow, joinMysqlColumns, selectExactly } from './row-hash.ts';
import { pickSql, quoteMysqlName, timeLimitVariable } from './sql-text.ts';
import { readRowStrictly, streamStrictly } from './strict-query.ts';
import {
  convertMysqlRow,
  findHomeDatabase,
  hasKeyTable,
  inMysqlSnapshot,
  listWalkedTables,
  readMysqlSchema,
  toTableShape,
  walkedKeyTable,
  type WalkedTable,
} from './tables.ts';

/** The server hides all that a user has no right on, and attached servers may rightly differ in their accounts. */
async function findAttachedScope(
  connection: MysqlConnection,
): Promise<{ readonly only: readonly string[]; readonly scope: string }> {
  const [[named] = []] = await connection.readRows('SELECT DATABASE()');
  if (typeof named === 'string')
    return { only: [named], scope: `the part of the database ${named} that the user may read` };
  const only = await listOwnDatabases(connection);
  // Without this, a user without rights would find all servers equal.
  if (only.length === 0) throw new Error('the user sees no database');
  return { only, scope: 'the part that the user may read' };
}

export function readMysqlData(
  connection: MysqlConnection,
  isAttached: boolean,
  readTable: ReadTable = readTableRows,
): Promise<Omit<EngineContents, 'point'>> {
  return inMysqlSnapshot(connection, async () => {
    const { only, ...scope } = isAttached ? await findAttachedScope(connection) : { only: undefined };
    const [schema, home] = [await readMysqlSchema(connection, only), await findHomeDatabase(connection)];
    const tables = [];
    const unread: UnreadPart[] = [];
    for (const table of schema.tables) {
      const rows = await readTable(createMysqlScan(connection, table, home)).catch(explainRefusal);
      tables.push({ ...toTableShape(table), rows: typeof rows === 'string' ? [] : rows });
      if (typeof rows === 'string') unread.push({ name: table.name, table: table.name, reason: rows });
    }
    const hasKeys = !isAttached || (await hasKeyTable(connection));
    const pairs = hasKeys ? await readTable(createMysqlScan(connection, walkedKeyTable, home)) : [];
    return { ...schema, ...scope, pairs: pairs as EngineContents['pairs'], tables, unread };
  });
}

export function scanMysqlTables(
  connection: MysqlConnection,
  { isAttached, withinMs, visit }: ScanRequest,
): Promise<void> {
  return inMysqlSnapshot(connection, async () => {
    await connection.ask(
      `SET lock_wait_timeout = 1, ${timeLimitVariable} = ${pickSql(String(withinMs / 1000), String(withinMs))}`,
    );
    const home = await findHomeDatabase(connection);
    const databases = isAttached
      ? (await findAttachedScope(connection)).only
      : await listOwnDatabases(connection);
    for (const database of databases)
      for (const table of await listWalkedTables(connection, database))
        await visit(createMysqlScan(connection, table, home));
    if (await hasKeyTable(connection)) await visit(createMysqlScan(connection, walkedKeyTable, home));
  });
}

/** The id leaves out the database `home`, whose name may differ between attached servers. */
export function createMysqlScan(connection: MysqlConnection, table: WalkedTable, home: string): TableScan {
  const { path, types, key } = table;
  const prefix = `${quoteMysqlName(home)}.`;
  const keyTypes = types.filter(({ name }) => key.includes(name));
  return {
    id: path.startsWith(prefix) ? path.slice(prefix.length) : path,
    signature: JSON.stringify([types, key]),
    holdsKeys: table === walkedKeyTable,
    sql: {
      from: path,
      values: types.map(selectExactly),
      rowHash: hashMysqlRow(types),
      keyHash: `CRC32(${joinMysqlColumns(keyTypes.length === 0 ? types : keyTypes)})`,
      bytes: '_binary',
    },
    stream: (query, take) =>
      streamStrictly(connection, query, (row, fields) => take(convertMysqlRow(row, fields))),
  };
}

/** For each table: the number of rows, and the sum of their hashes. Unlike XOR, a sum also counts equal rows. */
export function sumMysqlTables(
  connection: MysqlConnection,
): Promise<{ readonly text: string; readonly keys: number }> {
  return inMysqlSnapshot(connection, async () => {
    const schema = await readMysqlSchema(connection);
    const sums = [];
    for (const { types, path } of [walkedKeyTable, ...schema.tables])
      sums.push(
        await readRowStrictly(connection, `SELECT COUNT(*), SUM(${hashMysqlRow(types)}) FROM ${path}`),
      );
    return { text: JSON.stringify([schema, sums]), keys: Number(sums[0]![0]) };
  });
}
