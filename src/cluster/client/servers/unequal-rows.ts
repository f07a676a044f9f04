/**
 * Reduces two copies of a large table to the rows in which they differ, in bounded memory. The rows arrive as pages of text.
 * Equal pages are dropped first, and then equal rows. If very many rows differ, both copies are partitioned by a hash of the
 * primary key, as in a hash join, and compared one batch at a time.
 */
import { hash48 } from '../../../lib/hash.ts';
import { dropCommon, dropSharedPages, tryDropCommon, type Paged } from '../../../lib/paged.ts';
import type { Row } from '../../../replication/log/entry.ts';
import { nameValues } from '../../../replication/sql/values.ts';
import type { EngineContents } from '../../servers/driver.ts';
import { PagePacker, pickColumns } from '../../servers/drivers/page-packer.ts';
import type { ScannedRow } from '../../servers/drivers/table-scan.ts';
import { findCommonShape, matchRows } from '../diff-tables.ts';

/** Rows take ten times more memory as objects than as text, so a comparison of more unequal rows takes batches. */
const maxUnequalRows = 30_000;
const batchRows = 10_000;

export type ServerTable = EngineContents['tables'][number];

export interface UnequalRows {
  readonly expected: readonly Row[];
  readonly found: readonly Row[];
  /** The number of differences whose rows are left out. */
  readonly omitted: number;
}

/** The rows that `diffTables` needs for at least the first `limit` differences. Only the columns that both tables have count. */
export function listUnequalRows(expected: ServerTable, found: ServerTable, limit: number): UnequalRows {
  const shape = findCommonShape(expected, found);
  const sides = dropSharedPages(keepColumns(expected, shape.columns), keepColumns(found, shape.columns));
  const keyIndexes = shape.key.map((column) => shape.columns.indexOf(column));
  const toObjects = (rows: readonly ScannedRow[]): Row[] => rows.map((row) => nameValues(shape.columns, row));

  const batches: UnequalRows[] = [];
  for (const [expectedRows, foundRows] of dropCommonInBatches(...sides, keyIndexes)) {
    const { pairs, missing, extra } = matchRows(toObjects(expectedRows!), toObjects(foundRows!), shape);
    batches.push({
      expected: [...pairs.slice(0, limit).map(([row]) => row), ...missing.slice(0, limit)],
      found: [...pairs.slice(0, limit).map(([, row]) => row), ...extra.slice(0, limit)],
      omitted: [pairs, missing, extra].reduce((sum, { length }) => sum + Math.max(0, length - limit), 0),
    });
  }
  return {
    expected: batches.flatMap((batch) => batch.expected),
    found: batches.flatMap((batch) => batch.found),
    omitted: batches.reduce((sum, { omitted }) => sum + omitted, 0),
  };
}

function keepColumns({ columns, rows }: ServerTable, kept: readonly string[]): Paged<ScannedRow> {
  if (columns.every((column, at) => column === kept[at])) return rows;
  return pickColumns(
    rows,
    kept.map((column) => columns.indexOf(column)),
  );
}

function* dropCommonInBatches(
  left: Paged<ScannedRow>,
  right: Paged<ScannedRow>,
  key: readonly number[],
): Generator<readonly (readonly ScannedRow[])[], void, void> {
  const singleBatch = tryDropCommon(left, right, maxUnequalRows);
  if (singleBatch !== null) return yield singleBatch;
  const count = Math.ceil((left.length + right.length) / batchRows);
  const rightBatches = splitByKey(right, key, count);
  for (const [at, leftBatch] of splitByKey(left, key, count).entries())
    yield dropCommon(leftBatch, rightBatches[at]!);
}

/** Rows with the same values at the indexes `key` get into the same batch. Without a key, equal rows do. */
function splitByKey(
  rows: Paged<ScannedRow>,
  key: readonly number[],
  count: number,
): readonly Paged<ScannedRow>[] {
  const packers = Array.from({ length: count }, () => new PagePacker<ScannedRow>());
  for (const row of rows)
    packers[hash48(JSON.stringify(key.length === 0 ? row : key.map((at) => row[at]))) % count]!.add(row);
  return packers.map((packer) => packer.finish());
}
