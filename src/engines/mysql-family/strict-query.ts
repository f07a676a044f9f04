/**
 * Queries whose result must be complete. Where PostgreSQL fails, MySQL and MariaDB often only warn, and go on with NULL
 * or a truncated value. For example, MySQL reads any JSON document above `max_allowed_packet` as '', so that two
 * different documents look equal. Here every warning rejects the query, whichever function has raised it.
 */
import { ScanRefusal } from '../../cluster/servers/drivers/table-scan.ts';
import { MysqlError, type MysqlAnswer, type MysqlConnection } from './connection.ts';

/** The count decides, because the list is empty under `max_error_count = 0`. `pinMysqlSettings` turns mere notes off. */
const showWarnings = 'SHOW COUNT(*) WARNINGS; SHOW WARNINGS LIMIT 1';

/** Gives each row of one query to `take`. After an error or a warning, it rejects with `ScanRefusal`. */
export async function streamStrictly(
  connection: MysqlConnection,
  query: string,
  take: (row: readonly unknown[], fields: MysqlAnswer['fields']) => void,
): Promise<void> {
  let warnings = 0;
  let message = 'the server has raised a warning';
  try {
    await connection.stream(`${query}; ${showWarnings}`, (row, fields, index) => {
      if (index === 0) take(row, fields);
      else if (index === 1) warnings = Number(row[0]);
      else message = String(row[2]);
    });
  } catch (error) {
    throw error instanceof MysqlError ? new ScanRefusal(error.message) : error;
  }
  if (warnings > 0) throw new ScanRefusal(message);
}

/** The only row of a query, such as one of sums. */
export async function readRowStrictly(
  connection: MysqlConnection,
  query: string,
): Promise<readonly unknown[]> {
  let found: readonly unknown[] = [];
  await streamStrictly(connection, query, (row) => (found = row));
  return found;
}
