/**
 * A sweep reads all tables after each run, but a run changes few rows. This cache keeps the tables of the baseline, the data
 * before the runs, so that a later read fetches only what has changed.
 *
 * Rows fall into buckets by the hash of their key, and the server sums the hashes of the rows in each bucket. For example, a
 * table of 50,000 rows has 100 buckets. After one UPDATE, one sum differs, and only the 500 or so rows of that bucket are read.
 */
import { dropAt, joinPages, type Paged } from '../../../lib/paged.ts';
import { PagePacker } from './page-packer.ts';
import {
  emptyBucket,
  explainRefusal,
  fewRows,
  filterBuckets,
  markUnequal,
  readTableRows,
  ScanRefusal,
  sumBuckets,
  type BucketChecksum,
  type ScannedRow,
  type TableScan,
} from './table-scan.ts';

/** A run changes few rows, and the checksums of all buckets travel after each run. So the buckets are large. */
const rowsPerBucket = 500;

/** Rows, and the hashes of each under its index. */
interface HashedRows {
  readonly rows: Paged<ScannedRow>;
  readonly rowHashes: BigInt64Array;
  readonly keyHashes: Uint32Array;
}

interface CachedTable extends HashedRows {
  readonly buckets: readonly BucketChecksum[];
}

export class TableCache {
  readonly #tables = new Map<string, CachedTable>();

  /** Reads all rows, and keeps them. */
  readonly fill = (table: TableScan): Promise<Paged<ScannedRow>> =>
    orPlainRead(table, async () => {
      const all = await readHashed(table, '');
      if (all.rows.length > 0) this.#tables.set(identify(table), { ...all, buckets: sumHashed(all) });
      return all.rows;
    });

  /** Gives all present rows. In a large table, new and changed ones come last. */
  readonly read = (table: TableScan): Promise<Paged<ScannedRow>> => {
    const cached = this.#tables.get(identify(table));
    return cached === undefined ? readTableRows(table) : orPlainRead(table, () => refresh(table, cached));
  };
}

function identify({ id, signature, sql }: TableScan): string {
  return JSON.stringify([id, signature, sql.values]);
}

/** A server may refuse to hash or to group rows that it can send, as for a lack of temporary space. */
async function orPlainRead(
  table: TableScan,
  read: () => Promise<Paged<ScannedRow>>,
): Promise<Paged<ScannedRow>> {
  const rows = await read().catch(explainRefusal);
  if (typeof rows !== 'string') return rows;
  // A plain read would only wait for the same lock again.
  if (/lock (?:wait )?timeout/i.test(rows)) throw new ScanRefusal(rows);
  return await readTableRows(table);
}

async function readHashed(table: TableScan, where: string): Promise<HashedRows> {
  const { values, rowHash, keyHash, from } = table.sql;
  const packer = new PagePacker<ScannedRow>();
  const rowHashes: bigint[] = [];
  const keyHashes: number[] = [];
  await table.stream(
    `select ${[`concat(${rowHash})`, keyHash, ...values].join(', ')} from ${from} ${where}`,
    (row) => {
      rowHashes.push(BigInt(row[0] as string));
      keyHashes.push(row[1] as number);
      packer.add(row.slice(2));
    },
  );
  return {
    rows: packer.finish(),
    rowHashes: new BigInt64Array(rowHashes),
    keyHashes: new Uint32Array(keyHashes),
  };
}

/** The same as `sumBuckets` would give for these rows. */
function sumHashed({ rows, rowHashes, keyHashes }: HashedRows): readonly BucketChecksum[] {
  const length = rows.length <= fewRows ? 1 : Math.ceil(rows.length / rowsPerBucket);
  const buckets = Array.from({ length }, () => ({ ...emptyBucket }));
  keyHashes.forEach((keyHash, at) => {
    const bucket = buckets[keyHash % length]!;
    bucket.rows += 1;
    bucket.sum += rowHashes[at]!;
  });
  return buckets;
}

async function refresh(table: TableScan, cached: CachedTable): Promise<Paged<ScannedRow>> {
  const isChanged = markUnequal([cached.buckets, await sumBuckets(table, cached.buckets.length)]);
  const changedBuckets = isChanged.filter(Boolean).length;
  if (changedBuckets === 0) return cached.rows;
  if (changedBuckets > isChanged.length / 2) return await readTableRows(table);
  const fetched = await readHashed(table, filterBuckets(table.sql, isChanged));

  // Most rows of a changed bucket are as before. They stay in the pages of the cache, which a comparison need not open.
  // So each cached row of these buckets is paired with a fetched row that has the same hash. The sets hold indexes.
  const unpaired = Map.groupBy(fetched.rowHashes.keys(), (at) => fetched.rowHashes[at]!);
  const goneFromCache = new Set<number>();
  const fetchedAgain = new Set<number>();
  cached.keyHashes.forEach((keyHash, at) => {
    if (!isChanged[keyHash % isChanged.length]) return;
    const twin = unpaired.get(cached.rowHashes[at]!)?.pop();
    if (twin === undefined) goneFromCache.add(at);
    else fetchedAgain.add(twin);
  });
  return joinPages([...dropAt(cached.rows, goneFromCache), ...dropAt(fetched.rows, fetchedAgain)]);
}
