import { ScanRefusal, type TableScan } from '../../cluster/servers/drivers/table-scan.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import type { PgConnection } from './connection.ts';
import { readPgRow } from './values.ts';

/** A table that the server refuses must not end the transaction for the others. So this comes before the first table. */
export const beginPgWalk = 'savepoint reading';

interface WalkedTable extends Pick<TableScan, 'id' | 'holdsKeys'> {
  readonly from: string;
  readonly columns: readonly string[];
  readonly key: readonly string[];
  /** The types of the columns, and the encoding of the database. */
  readonly types: string;
}

/**
 * The text of a row keeps the borders of its columns, and tells NULL from the empty text. It needs the settings of
 * `inPgSnapshot`. Logical replication matches columns by name, so their order does not count.
 */
export function hashPgColumns(columns: readonly string[]): string {
  return `hashtextextended(row(${columns.toSorted().map(quoteName).join()})::text collate "C", 0)`;
}

/** Opens a table for `diff` and `sweep`. An error that `endsWalk` accepts is no refusal. */
export function scanPgTable(
  connection: PgConnection,
  { id, holdsKeys, from, columns, key, types }: WalkedTable,
  endsWalk?: (error: Error) => boolean,
): TableScan {
  const rowHash = hashPgColumns(columns);
  const keyHash = `(${key.length === 0 ? rowHash : hashPgColumns(key)} & 2147483647)::int`;
  return {
    id,
    holdsKeys,
    signature: JSON.stringify([rowHash, keyHash, types]),
    sql: { from, values: columns.map(quoteName), rowHash, keyHash, bytes: 'bytea' },
    async stream(query, take) {
      const { error } = await connection.stream(query, (row, fields) => take(readPgRow(row, fields)));
      if (error === null) return;
      if (endsWalk?.(error) === true) throw error;
      await connection.query('rollback to reading');
      throw new ScanRefusal(error.message);
    },
  };
}
