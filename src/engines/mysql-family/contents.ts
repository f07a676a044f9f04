/**
 * Reads all data of a MySQL or MariaDB server in one snapshot, so that nodes can be compared: as rows (`readMysqlData`), as
 * checksums (`scanMysqlTables`), or as one text of sums for the digest in `status` (`sumMysqlTables`).
 * If the server warns during a read, `diff` fetches the rows or says `unknown`, and `status` has no digest.
 */
import type { EngineContents, UnreadPart } from '../../cluster/servers/driver.ts';
import {
  explainRefusal,
  readTableRows,
  type ReadTable,
  type ScanRequest,
  type TableScan,
} from '../../cluster/servers/drivers/table-scan.ts';
import { listUserDatabases } from './accounts.ts';
import type { MysqlConnection } from './connection.ts';
import { hashMysqlRow, joinMysqlColumns, selectExactly } from './row-hash.ts';
import { pickSql, quoteMysqlName, timeLimitVariable } from './sql-text.ts';
import { readRowStrictly, streamStrictly } from './strict-query.ts';
import {
  convertMysqlRow,
  findDefaultDatabase,
  hasKeyTable,
  inMysqlSnapshot,
  listScannedTables,
  readMysqlSchema,
  toTableShape,
  scannedKeyTable,
  type ScannedTable,
} from './tables.ts';

/**
 * The databases to compare on an attached server (the user's own), and the words that tell the user so. The server hides all
 * that the login has no right on. Accounts are left out, because they may rightly differ.
 */
async function findAttachedScope(
  connection: MysqlConnection,
): Promise<{ readonly only: readonly string[]; readonly scope: string }> {
  const [[named] = []] = await connection.readRows('SELECT DATABASE()');
  if (typeof named === 'string')
    return { only: [named], scope: `the part of the database ${named} that the user may read` };
  const only = await listUserDatabases(connection);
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
    const schema = await readMysqlSchema(connection, only);
    const defaultDatabase = await findDefaultDatabase(connection);

    const tables = [];
    const unread: UnreadPart[] = [];
    for (const table of schema.tables) {
      const rows = await readTable(createMysqlScan(connection, table, defaultDatabase)).catch(explainRefusal);
      tables.push({ ...toTableShape(table), rows: typeof rows === 'string' ? [] : rows });
      if (typeof rows === 'string') unread.push({ name: table.name, table: table.name, reason: rows });
    }

    const hasKeys = !isAttached || (await hasKeyTable(connection));
    const pairs = hasKeys
      ? await readTable(createMysqlScan(connection, scannedKeyTable, defaultDatabase))
      : [];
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
    const defaultDatabase = await findDefaultDatabase(connection);
    const databases = isAttached
      ? (await findAttachedScope(connection)).only
      : await listUserDatabases(connection);
    for (const database of databases)
      for (const table of await listScannedTables(connection, database))
        await visit(createMysqlScan(connection, table, defaultDatabase));
    if (await hasKeyTable(connection))
      await visit(createMysqlScan(connection, scannedKeyTable, defaultDatabase));
  });
}

/** The id leaves out the default database, whose name may differ between attached servers. */
export function createMysqlScan(
  connection: MysqlConnection,
  table: ScannedTable,
  defaultDatabase: string,
): TableScan {
  const { path, types, key } = table;
  const prefix = `${quoteMysqlName(defaultDatabase)}.`;
  const keyTypes = types.filter(({ name }) => key.includes(name));
  return {
    id: path.startsWith(prefix) ? path.slice(prefix.length) : path,
    signature: JSON.stringify([types, key]),
    holdsKeys: table === scannedKeyTable,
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
    for (const { types, path } of [scannedKeyTable, ...schema.tables])
      sums.push(
        await readRowStrictly(connection, `SELECT COUNT(*), SUM(${hashMysqlRow(types)}) FROM ${path}`),
      );
    return { text: JSON.stringify([schema, sums]), keys: Number(sums[0]![0]) };
  });
}
