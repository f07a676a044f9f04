/**
 * InnoDB keeps the next AUTO_INCREMENT value in memory, and may have a lower one on disk. For example, an INSERT … SELECT
 * of four rows reserves seven ids. The next row gets the id 8, but after a restart it gets 5. A baseline is a copy of
 * the disk, so the counters must be there before it is saved.
 */
import { notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import { MysqlError, type MysqlConnection } from './connection.ts';
import { pickSql, quoteMysqlName } from './sql-text.ts';
import { liftMysqlRowLimit } from './tables.ts';

/** MariaDB would match the names of tables without regard to case. */
const selectCounters = `SELECT t.table_schema, t.table_name, column_name, auto_increment
  FROM information_schema.tables t JOIN information_schema.columns c
    ON BINARY c.table_schema = t.table_schema AND BINARY c.table_name = t.table_name
  WHERE t.table_schema ${notOfMysqlSystem} AND engine = 'InnoDB' AND auto_increment > 1 AND extra LIKE '%auto_increment%'`;

/** MariaDB otherwise refuses to alter a system-versioned table, and MySQL shows counters from a cache. */
const settings = `${liftMysqlRowLimit}, sql_log_bin = 0, lock_wait_timeout = 1,
  ${pickSql('system_versioning_alter_history = KEEP', 'information_schema_stats_expiry = 0')}`;

/** It changes the settings of the session. */
export async function persistCounters(connection: MysqlConnection): Promise<void> {
  await connection.ask(settings);
  for (const row of await connection.readRows(selectCounters)) {
    const [database, table, column] = row.slice(0, 3).map(String).map(quoteMysqlName);
    const path = `${database}.${table}`;
    const next = String(row[3]);
    try {
      // An ALTER is slow, and the highest id in use is on disk anyway.
      const [last] = await connection.readRows(`SELECT 1 FROM ${path} WHERE ${column} = ${next} - 1 LIMIT 1`);
      if (last === undefined)
        await connection.ask(`ALTER TABLE ${path} AUTO_INCREMENT = ${next}, ALGORITHM = INPLACE`);
    } catch (error) {
      // The server may refuse, for example if an open transaction locks the table. The rows are still a valid baseline.
      if (!(error instanceof MysqlError)) throw error;
    }
  }
}
