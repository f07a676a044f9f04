import { ScanRefusal, type TableScan } from '../../cluster/servers/drivers/table-scan.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import type { PgTable } from './catalog.ts';
import type { PgConnection } from './connection.ts';
import { readPgRow } from './values.ts';

/** A table that the server refuses must not end the transaction for the others. So this comes before the first table. */
export const beginPgWalk = 'savepoint reading';

/** The planner expects a bucket for each row, and would sort the whole table on disk. */
const hashAggregation = "set local enable_sort = off; set local work_mem = '32MB'";

/** A cast of these types to text loses nothing, unlike one of `bpchar` or one that a user has defined. */
const castTypes =
  /^(?:smallint|integer|bigint|numeric|boolean|text|character varying|uuid|date|timestamp with(?:out)? time zone|jsonb?|bytea)$/;
/** The depth of an expression is limited. */
const maxCastColumns = 100;

interface WalkedTable extends Pick<TableScan, 'id' | 'holdsKeys'>, Omit<PgTable, 'name' | 'path'> {
  readonly from: string;
}

/**
 * A 64-bit hash of a row, under the settings of `inPgSnapshot`. The text of `row()` would do for all columns, but its
 * quoting takes twice as long as a chain in which the hash of each value is the seed for the next. Logical replication
 * matches columns by name, so their order does not count.
 */
export function hashPgRow({ columns, types }: Pick<PgTable, 'columns' | 'types'>): string {
  const hash = (text: string, seed: string): string => `hashtextextended(${text} collate "C", ${seed})`;
  const cast = columns
    .filter((_, at) => castTypes.test(types[at]!))
    .toSorted()
    .slice(0, maxCastColumns);
  const rest = columns.filter((name) => !cast.includes(name)).toSorted();
  return cast
    .map(quoteName)
    .reduce(
      (seed, column) => hash(`coalesce(${column}::text, '')`, `${seed} # num_nulls(${column})`),
      rest.length === 0 ? '0' : hash(`row(${rest.map(quoteName).join()})::text`, '0'),
    );
}

/** Opens a table for `diff` and `sweep`. An error that `endsWalk` accepts is no refusal. */
export function scanPgTable(
  connection: PgConnection,
  { id, holdsKeys, from, columns, key, types, encoding }: WalkedTable,
  endsWalk?: (error: Error) => boolean,
): TableScan {
  const rowHash = hashPgRow({ columns, types });
  const findType = (column: string): string => types[columns.indexOf(column)] ?? '';
  const keyHash = `(${key.length === 0 ? rowHash : hashPgRow({ columns: key, types: key.map(findType) })} & 2147483647)::int`;
  return {
    id,
    holdsKeys,
    signature: JSON.stringify([rowHash, keyHash, encoding, columns.toSorted().map(findType)]),
    sql: { from, values: columns.map(quoteName), rowHash, keyHash, bytes: 'bytea' },
    async stream(query, take) {
      const { error } = await connection.stream(
        `${hashAggregation}; ${query}; set local enable_sort = on`,
        (row, fields) => take(readPgRow(row, fields)),
      );
      if (error === null) return;
      if (endsWalk?.(error) === true) throw error;
      await connection.query('rollback to reading');
      throw new ScanRefusal(error.message);
    },
  };
}
