/**
 * Reads the tables of a MariaDB or MySQL server for `sweep`, which compares the data that two runs of a program have left.
 * Generated ids may differ between runs, so each table also names its `serial` columns and its foreign keys (`references`).
 */
import { explainRefusal, readTableRows, type ReadTable } from '../../cluster/servers/drivers/table-scan.ts';
import type { DataChoice, DataTable, StoredData } from '../../model/dataset.ts';
import { listUserDatabases } from './accounts.ts';
import type { MysqlConnection } from './connection.ts';
import { createMysqlScan } from './contents.ts';
import { quoteMysqlText } from './sql-text.ts';
import {
  findDefaultDatabase,
  inMysqlSnapshot,
  listScannedTables,
  omitGenerated,
  scannedKeyTable,
  toTableShape,
} from './tables.ts';

/**
 * Two queries: the columns with generated ids, and the foreign keys. Hibernate and others call a sequence themselves. So if
 * the database has one, any integer primary key may come from it.
 */
const keyQueries = (database: string): string => `
  SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = ${database}
    AND (extra LIKE '%auto_increment%' OR column_key = 'PRI' AND data_type IN ('int', 'bigint') AND EXISTS (
      SELECT 1 FROM information_schema.tables WHERE table_schema = ${database} AND table_type = 'SEQUENCE'));
  SELECT table_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name
    FROM information_schema.key_column_usage WHERE table_schema = ${database} AND referenced_table_name IS NOT NULL`;

/** The tables of all databases. Outside the connection's database, a name has a prefix, as in `shop.orders`. */
export function readMysqlStoredData(
  connection: MysqlConnection,
  only?: DataChoice,
  readTable: ReadTable = readTableRows,
): Promise<StoredData> {
  return inMysqlSnapshot(connection, async () => {
    // The server counts whole seconds.
    if (only !== undefined) await connection.ask('SET lock_wait_timeout = 1');
    const defaultDatabase = await findDefaultDatabase(connection);
    const nameTable = (database: unknown, table: unknown): string =>
      database === defaultDatabase ? String(table) : `${String(database)}.${String(table)}`;
    const tables: DataTable[] = [];
    const unread: StoredData['unread'][number][] = [];
    for (const database of await listUserDatabases(connection)) {
      // A column that is generated from an id or a time differs between runs, and a sweep could not tell why.
      const all = (await listScannedTables(connection, database)).map(omitGenerated);
      if (database === 'replab') all.push(scannedKeyTable);
      const [serial, references] = await connection.ask(keyQueries(quoteMysqlText(database)));
      for (const scanned of all) {
        const shape = toTableShape(scanned);
        const name = nameTable(database, shape.name);
        if (only?.(name) === false) continue;
        const isOfTable = ([table]: readonly unknown[]): boolean => table === shape.name;
        try {
          tables.push({
            ...shape,
            name,
            rows: await readTable(createMysqlScan(connection, scanned, defaultDatabase)),
            serial: serial!.rows.filter(isOfTable).map(([, column]) => String(column)),
            references: references!.rows.filter(isOfTable).map(([, column, other, table, target]) => ({
              column: String(column),
              table: nameTable(other, table),
              target: String(target),
            })),
          });
        } catch (error) {
          unread.push({ name, reason: explainRefusal(error) });
        }
      }
    }
    return { keys: [], tables, unread };
  });
}
