/**
 * The checksum comparison of `replab diff`, which looks for rows that differ between SQL replicas. As in pt-table-checksum,
 * the servers compute checksums, so that only the rows that may differ have to be read.
 *
 * Say that one of the 120,000 rows of `orders` differs. A first pass takes one checksum of each table on each server, and
 * finds `orders` unequal. A second pass divides it into 10,000 buckets by a hash of the primary key, and finds one bucket
 * unequal. The plan then reads the 12 or so rows of that bucket, and nothing of the equal tables. Only fetched rows count as
 * a difference, so a hash that differs between server versions costs only time.
 */
import type { Paged } from '../../../lib/paged.ts';
import {
  explainRefusal,
  fewRows,
  filterBuckets,
  markUnequal,
  readTableRows,
  sumBuckets,
  type BucketChecksum,
  type ReadTable,
  type ScannedRow,
  type TableScan,
} from '../../servers/drivers/table-scan.ts';

/** Differences may lie all over a table, so the buckets are small. The limit bounds the memory and the length of a query. */
const rowsPerBucket = 12;
const maxBuckets = 100_000;

/** Visits all tables of one server. False: the server has failed, and takes no further part in the comparison. */
export type ScanServer = (visit: (table: TableScan) => Promise<void>) => Promise<boolean>;

/** Reads a server's tables, but skips the rows that are equal on all servers. */
export interface ReadPlan {
  readonly readTable: ReadTable;
  /** How many it skips on each server. `keys` are the rows of replab's own key-value table, and `rows` all others. */
  readonly skipped: { readonly keys: number; readonly rows: number };
}

/** The checksums of a table on one server. */
interface SummedTable {
  readonly table: TableScan;
  readonly buckets: readonly BucketChecksum[];
}

/**
 * Null if the plan would skip at most `fewRows` rows: then it is better to read everything, from one snapshot.
 * With `needsKeys`, replab's key-value table gets no checksum, and so is read in full.
 */
export async function planReads(
  servers: readonly ScanServer[],
  needsKeys: boolean,
): Promise<ReadPlan | null> {
  // No database snapshot stays open between the passes: it would hold up a standby's replay while replab waits for another node.
  // First pass: each table is a single bucket.
  const wholeTables = await sumTables(servers, ({ holdsKeys }) => (holdsKeys && needsKeys ? undefined : 1));

  // Second pass: the large tables that differ are divided into many.
  const bucketCounts = new Map<string, number>();
  for (const [id, copies] of wholeTables) {
    const rows = Math.min(...copies.map(({ buckets }) => buckets[0]!.rows));
    if (rows > fewRows && markUnequalBuckets(copies).includes(true))
      bucketCounts.set(id, Math.min(maxBuckets, Math.ceil(rows / rowsPerBucket)));
  }
  const divided = bucketCounts.size === 0 ? [] : await sumTables(servers, ({ id }) => bucketCounts.get(id));

  const skipped = { keys: 0, rows: 0 };
  const equalTables = new Set<string>();
  const whereClauses = new Map<string, string>();
  // For a table that was in both passes, the second one counts.
  for (const [id, copies] of new Map([...wholeTables, ...divided])) {
    const { table, buckets } = copies[0]!;
    const isUnequal = markUnequalBuckets(copies);
    if (isUnequal.includes(true)) whereClauses.set(id, filterBuckets(table.sql, isUnequal));
    else equalTables.add(id);
    for (const [at, { rows }] of buckets.entries())
      if (!isUnequal[at]) skipped[table.holdsKeys ? 'keys' : 'rows'] += rows;
  }

  // A table without comparable checksums has no WHERE clause, and is read in full.
  const readTable = async (table: TableScan): Promise<Paged<ScannedRow>> =>
    equalTables.has(table.id) ? [] : await readTableRows(table, whereClauses.get(table.id));
  return skipped.keys + skipped.rows > fewRows ? { readTable, skipped } : null;
}

function markUnequalBuckets(copies: readonly SummedTable[]): readonly boolean[] {
  return markUnequal(copies.map(({ buckets }) => buckets));
}

/**
 * The checksums of each table on each server, by table id. `countBuckets` returns undefined to leave a table out. A table
 * is also absent unless all servers that answered have summed it, with the same signature (its types and encodings).
 */
async function sumTables(
  servers: readonly ScanServer[],
  countBuckets: (table: TableScan) => number | undefined,
): Promise<ReadonlyMap<string, readonly SummedTable[]>> {
  const sumServer = async (scan: ScanServer): Promise<readonly SummedTable[] | null> => {
    const summed = new Map<string, SummedTable>();
    const hasAnswered = await scan(async (table) => {
      const count = countBuckets(table);
      if (count === undefined) return;
      const bucketsOrError = await sumBuckets(table, count).catch(explainRefusal);
      if (typeof bucketsOrError !== 'string') summed.set(table.id, { table, buckets: bucketsOrError });
    });
    return hasAnswered ? [...summed.values()] : null;
  };
  const answers = (await Promise.all(servers.map(sumServer))).filter((tables) => tables !== null);
  return new Map(
    [...Map.groupBy(answers.flat(), ({ table }) => table.id)].filter(
      ([, copies]) =>
        copies.length === answers.length && new Set(copies.map(({ table }) => table.signature)).size === 1,
    ),
  );
}
