/**
 * The queries with which `diff` and `sweep` compare copies of an SQL table by checksums, so that few rows have to travel.
 * Each server sums the hashes of its rows in buckets. If two copies differ in one bucket, only its rows are read.
 */
import type { Paged } from '../../../lib/paged.ts';
import type { ColumnValue } from '../../../replication/log/entry.ts';
import { PagePacker } from './page-packer.ts';

export type ScannedRow = readonly ColumnValue[];

/** A table in an open snapshot, with the SQL of its engine. The queries also use `concat`, `substr`, `%` and `group by 1`. */
export interface TableScan {
  /** Unique within a server, and the same on all servers. */
  readonly id: string;
  /** All that the hashes depend on besides the rows, such as types and encodings. Checksums compare only if this is equal. */
  readonly signature: string;
  /** It is `replab_kv`, whose rows `diff` shows as keys. */
  readonly holdsKeys: boolean;
  readonly sql: {
    readonly from: string;
    readonly values: readonly string[];
    /** A signed 64-bit hash of all values of a row. It is never null. */
    readonly rowHash: string;
    /** A non-negative 32-bit hash of the primary key, or of the row if there is none. It is never null. */
    readonly keyHash: string;
    /** The word that makes a literal a string of bytes. */
    readonly bytes: string;
  };
  /** Rejects with `ScanRefusal` if the server refuses the query and the snapshot stays usable. */
  stream(query: string, take: (row: ScannedRow) => void): Promise<void>;
  /** Replaces `stream` for sums, if the server needs help to plan them. It gives `select` a FROM item. */
  aggregate?(select: (from: string) => string, take: (row: ScannedRow) => void): Promise<void>;
}

/** Asks a driver to visit each table. All servers wait for the slowest, so a scan soon gives up on a locked table. */
export interface ScanRequest {
  readonly isAttached: boolean;
  /** The server's limit for each query, because it does not notice a closed connection while it sums. */
  readonly withinMs: number;
  readonly visit: (table: TableScan) => Promise<void>;
}

/** The server has refused a query, with this error message. */
export class ScanRefusal extends Error {
  override name = 'ScanRefusal';
}

/** Turns a refusal into its message. */
export function explainRefusal(error: unknown): string {
  if (error instanceof ScanRefusal) return error.message;
  throw error;
}

/** Gives the rows of a table that the caller of a driver needs. */
export type ReadTable = (table: TableScan) => Promise<Paged<ScannedRow>>;

/**
 * The number of rows in a bucket, and the sum of their hashes. Unlike XOR, a sum does not cancel duplicates. Of `n`
 * buckets, a row is in the one with the index `keyHash % n`, so an update of other columns does not move it.
 */
export interface BucketChecksum {
  readonly rows: number;
  readonly sum: bigint;
}

export const emptyBucket: BucketChecksum = { rows: 0, sum: 0n };

/** So few rows cost less to read than to divide into buckets. */
export const fewRows = 1000;

export async function sumBuckets(table: TableScan, count: number): Promise<readonly BucketChecksum[]> {
  const { rowHash, keyHash } = table.sql;
  // As a text, the sum keeps all its digits.
  const checksum = `count(*), concat(coalesce(sum(${rowHash}), 0))`;
  const buckets = Array.from({ length: count }, () => emptyBucket);
  const select = (from: string): string =>
    count === 1
      ? `select 0, ${checksum} from ${from}`
      : `select ${keyHash} % ${count}, ${checksum} from ${from} group by 1`;
  const take = ([bucket, rows, sum]: ScannedRow): void => {
    buckets[bucket as number] = { rows: rows as number, sum: BigInt(sum as string) };
  };
  await (table.aggregate?.(select, take) ?? table.stream(select(table.sql.from), take));
  return buckets;
}

/** For each bucket, whether any two copies of a table differ in it. */
export function markUnequal([
  first = [],
  ...others
]: readonly (readonly BucketChecksum[])[]): readonly boolean[] {
  return first.map(({ rows, sum }, at) =>
    others.some((other) => other[at]!.rows !== rows || other[at]!.sum !== sum),
  );
}

/** A WHERE clause for the marked buckets. It looks them up in a string, because PostgreSQL 13 searches a list item by item. */
export function filterBuckets({ keyHash, bytes }: TableScan['sql'], marks: readonly boolean[]): string {
  if (!marks.includes(false)) return '';
  return `where substr(${bytes} '${marks.map(Number).join('')}', ${keyHash} % ${marks.length} + 1, 1) = '1'`;
}

export async function readTableRows(table: TableScan, where = ''): Promise<Paged<ScannedRow>> {
  const { values, from } = table.sql;
  const packer = new PagePacker<ScannedRow>();
  await table.stream(`select ${values.join(', ')} from ${from} ${where}`, (row) => packer.add(row));
  return packer.finish();
}
