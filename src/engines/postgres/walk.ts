import { PagePacker } from '../../cluster/servers/drivers/page-packer.ts';
import type { Paged } from '../../lib/paged.ts';
import type { ColumnValue } from '../../replication/log/entry.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import type { PgConnection } from './connection.ts';
import { readPgRow } from './values.ts';

/** A table that the server refuses must not end the transaction for the others. So this comes before the first table. */
export const beginPgWalk = 'savepoint reading';

/**
 * Reads the rows of a table into pages, for `diff` and `sweep`. If the server refuses, also after some rows, the result is
 * its message. An error that `endsWalk` accepts is thrown instead.
 */
export async function walkPgTable(
  connection: PgConnection,
  from: string,
  columns: readonly string[],
  endsWalk?: (error: Error) => boolean,
): Promise<Paged<readonly ColumnValue[]> | string> {
  const packer = new PagePacker<readonly ColumnValue[]>();
  const { error } = await connection.stream(
    `select ${columns.map(quoteName).join(', ')} from ${from}`,
    (row, fields) => packer.add(readPgRow(row, fields)),
  );
  if (error === null) return packer.finish();
  if (endsWalk?.(error) === true) throw error;
  await connection.query('rollback to reading');
  return error.message;
}
