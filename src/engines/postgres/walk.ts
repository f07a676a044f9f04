/**
 * The SQL with which `diff` and `sweep` scan a PostgreSQL table. To compare copies without fetching them, each server sums a
 * hash of each row (`rowHash`), in buckets that a hash of the primary key chooses (`keyHash`).
 * A *walk* is the scan of all tables of one database, in one transaction.
 */
import { ScanRefusal, type TableScan } from '../../cluster/servers/drivers/table-scan.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import type { PgTable } from './catalog.ts';
import type { PgConnection } from './connection.ts';
import { readPgRow } from './values.ts';

/** Runs before the first table. If the server refuses one table, a rollback to here keeps the transaction for the others. */
export const beginPgWalk = 'savepoint reading';

/** The order of rows does not matter to a sum, so it may use the parallel workers that the server allows. */
const beginSum = "set local work_mem = '32MB'; set local max_parallel_workers_per_gather to default";

/** A cast of these types to text loses nothing, unlike one of `bpchar` or one that a user has defined. */
const castTypes =
  /^(?:smallint|integer|bigint|numeric|boolean|text|character varying|uuid|date|timestamp with(?:out)? time zone|jsonb?|bytea)$/;
/** Each cast column nests the hash one level deeper, and the server limits the depth of an expression. */
const maxCastColumns = 100;

interface WalkedTable extends Pick<TableScan, 'id' | 'holdsKeys'>, Omit<PgTable, 'name' | 'path'> {
  readonly from: string;
}

/**
 * An SQL expression for a 64-bit hash of a row, under the settings of `inPgSnapshot`. Columns of `castTypes` form a
 * chain, in which the hash of each value is the seed for the next. The others are hashed as the text of one `row()`,
 * whose quoting takes twice as long. Columns are sorted, because logical replication matches them by name.
 */
export function hashPgRow({ columns, types }: Pick<PgTable, 'columns' | 'types'>): string {
  const hash = (text: string, seed: string): string => `hashtextextended(${text} collate "C", ${seed})`;
  const cast = columns
    .filter((_, at) => castTypes.test(types[at]!))
    .toSorted()
    .slice(0, maxCastColumns);
  const uncast = columns.filter((name) => !cast.includes(name)).toSorted();
  let chain = uncast.length === 0 ? '0' : hash(`row(${uncast.map(quoteName).join()})::text`, '0');
  for (const name of cast) {
    const column = quoteName(name);
    // `#` is XOR. It tells NULL from the 0 or '' that takes its place below.
    const seed = `${chain} # num_nulls(${column})`;
    // Only `integer` skips the cast to text. The hash function for a bigint would first fold the value to 32 bits.
    const isInteger = types[columns.indexOf(name)] === 'integer';
    chain = isInteger
      ? `hashint4extended(coalesce(${column}, 0), ${seed})`
      : hash(`coalesce(${column}::text, '')`, seed);
  }
  return chain;
}

/** Opens a table for `diff` and `sweep`. An error becomes a `ScanRefusal` of this table, unless `endsWalk` accepts it. */
export function createPgScan(
  connection: PgConnection,
  { id, holdsKeys, from, columns, key, types, encoding }: WalkedTable,
  endsWalk?: (error: Error) => boolean,
): TableScan {
  const rowHash = hashPgRow({ columns, types });
  const findType = (column: string): string => types[columns.indexOf(column)] ?? '';
  const bucketHash = key.length === 0 ? rowHash : hashPgRow({ columns: key, types: key.map(findType) });
  const keyHash = `(${bucketHash} & 2147483647)::int`;
  const stream: TableScan['stream'] = async (query, take) => {
    const { error } = await connection.stream(query, (row, fields) => take(readPgRow(row, fields)));
    if (error === null) return;
    if (endsWalk?.(error) === true) throw error;
    await connection.query('rollback to reading');
    throw new ScanRefusal(error.message);
  };
  // The union with no rows hides the table's statistics from the planner, which would otherwise expect a bucket for
  // each row, and sort the table on disk.
  const summed = `(table ${from} union all select * from ${from} where false) summed`;
  return {
    id,
    holdsKeys,
    signature: JSON.stringify([rowHash, keyHash, encoding, columns.toSorted().map(findType)]),
    sql: { from, values: columns.map(quoteName), rowHash, keyHash, bytes: 'bytea' },
    stream,
    aggregate: (select, take) =>
      stream(`${beginSum}; ${select(summed)}; set local max_parallel_workers_per_gather = 0`, take),
  };
}
