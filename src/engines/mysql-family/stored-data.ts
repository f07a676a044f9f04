import { explainRefusal, readTableRows, type ReadTable } from '../../cluster/servers/drivers/table-scan.ts';
import type { DataChoice, DataTable, StoredData } from '../../model/dataset.ts';
import { listOwnDatabases } from './accounts.ts';
import type { MysqlConnection } from './connection.ts';
import { createMysqlScan } from './contents.ts';
import { quoteMysqlText } from './sql-text.ts';
import {
  findHomeDatabase,
  inMysqlSnapshot,
  listWalkedTables,
  omitGenerated,
  walkedKeyTable,
  toTableShape,
} from './tables.ts';

/** Hibernate and others call a sequence themselves. So if there is one, any integer primary key may come from it. */
const keyQueries = (database: string): string => `
  SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = ${database}
    AND (extra LIKE '%auto_increment%' OR column_key = 'PRI' AND data_type IN ('int', 'bigint') AND EXISTS (
      SELECT 1 FROM information_schema.tables WHERE table_schema = ${database} AND table_type = 'SEQUENCE'));
  SELECT table_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name
    FROM information_schema.key_column_usage WHERE table_schema = ${database} AND referenced_table_name IS NOT NULL`;

/** The tables of all databases. A name outside the connection's database begins with that of its own. */
export function readMysqlStoredData(
  connection: MysqlConnection,
  only?: DataChoice,
  readTable: ReadTable = readTableRows,
): Promise<StoredData> {
  return inMysqlSnapshot(connection, async () => {
    // The server counts whole seconds.
    if (only !== undefined) await connection.ask('SET lock_wait_timeout = 1');
    const home = await findHomeDatabase(connection);
    const nameTable = (database: unknown, table: unknown): string =>
      database === home ? String(table) : `${String(database)}.${String(table)}`;
    const tables: DataTable[] = [];
    const unread: StoredData['unread'][number][] = [];
    for (const database of await listOwnDatabases(connection)) {
      // A column that is generated from an id or a time differs between runs, and a sweep could not tell why.
      const all = (await listWalkedTables(connection, database)).map(omitGenerated);
      if (database === 'replab') all.push(walkedKeyTable);
      const [serial, references] = await connection.ask(keyQueries(quoteMysqlText(database)));
      for (const walked of all) {
        const shape = toTableShape(walked);
        const name = nameTable(database, shape.name);
        if (only?.(name) === false) continue;
        const isOwn = ([table]: readonly unknown[]): boolean => table === shape.name;
        try {
          tables.push({
            ...shape,
            name,
            rows: await readTable(createMysqlScan(connection, walked, home)),
            serial: serial!.rows.filter(isOwn).map(([, column]) => String(column)),
            references: references!.rows.filter(isOwn).map(([, column, other, table, target]) => ({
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
