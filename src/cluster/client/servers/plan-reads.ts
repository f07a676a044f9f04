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

/** A way to read servers without the rows that all of them have. */
export interface ReadPlan {
  readonly readTable: ReadTable;
  /** The numbers that it leaves out on each server. */
  readonly skipped: { readonly keys: number; readonly rows: number };
}

/** The checksums of a table on one server. */
interface SummedTable {
  readonly table: TableScan;
  readonly buckets: readonly BucketChecksum[];
}

/**
 * Lets all servers sum each table, and then the buckets of the large tables that differ. Null if they have so few rows
 * that it is better to read them all, from one snapshot. `needsKeys`: the plan leaves out no key.
 */
export async function planReads(
  servers: readonly ScanServer[],
  needsKeys: boolean,
): Promise<ReadPlan | null> {
  const totals = await sumTables(servers, ({ holdsKeys }) => (holdsKeys && needsKeys ? undefined : 1));
  const counts = new Map<string, number>();
  for (const [id, copies] of totals) {
    const rows = Math.min(...copies.map(({ buckets }) => buckets[0]!.rows));
    if (rows > fewRows && markCopies(copies).includes(true))
      counts.set(id, Math.min(maxBuckets, Math.ceil(rows / rowsPerBucket)));
  }
  const divided = counts.size === 0 ? [] : await sumTables(servers, ({ id }) => counts.get(id));
  const skipped = { keys: 0, rows: 0 };
  /** Null: no row differs. */
  const filters = new Map<string, string | null>();
  for (const [id, copies] of new Map([...totals, ...divided])) {
    const [{ table, buckets }, marks] = [copies[0]!, markCopies(copies)];
    filters.set(id, marks.includes(true) ? filterBuckets(table.sql, marks) : null);
    for (const [at, { rows }] of buckets.entries())
      if (!marks[at]) skipped[table.holdsKeys ? 'keys' : 'rows'] += rows;
  }
  const readTable = async (table: TableScan): Promise<Paged<ScannedRow>> => {
    const filter = filters.get(table.id);
    return filter === null ? [] : await readTableRows(table, filter);
  };
  return skipped.keys + skipped.rows > fewRows ? { readTable, skipped } : null;
}

function markCopies(copies: readonly SummedTable[]): readonly boolean[] {
  return markUnequal(copies.map(({ buckets }) => buckets));
}

/** The copies of each table, by its id. A table is absent unless all servers have summed it, with the same signature. */
async function sumTables(
  servers: readonly ScanServer[],
  countBuckets: (table: TableScan) => number | undefined,
): Promise<ReadonlyMap<string, readonly SummedTable[]>> {
  const sumServer = async (scan: ScanServer): Promise<readonly SummedTable[] | null> => {
    const summed = new Map<string, SummedTable>();
    const hasAnswered = await scan(async (table) => {
      const count = countBuckets(table);
      if (count === undefined) return;
      const buckets = await sumBuckets(table, count).catch(explainRefusal);
      if (typeof buckets !== 'string') summed.set(table.id, { table, buckets });
    });
    return hasAnswered ? [...summed.values()] : null;
  };
  const answers = (await Promise.all(servers.map(sumServer))).filter((one) => one !== null);
  return new Map(
    [...Map.groupBy(answers.flat(), ({ table }) => table.id)].filter(
      ([, copies]) =>
        copies.length === answers.length && new Set(copies.map(({ table }) => table.signature)).size === 1,
    ),
  );
}
