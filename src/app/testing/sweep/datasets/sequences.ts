/**
 * Finds the ids that sequences and counters have given out in the runs of a sweep, so that the comparison can mask them.
 * A rollback skips an id, so a correct retry leaves other ids than the clean run:
 *
 *     start     clean run    run with a retry
 *     ids 1, 2  ids 1, 2, 3  ids 1, 2, 4         3 and 4 are new ids, and the sequence is *shifted*
 *
 * The ids 1 and 2 are never masked, because they name the same rows in all runs.
 */
import { dropCommon, pickEach } from '../../../../lib/paged.ts';
import type { DataKey, DataTable, Dataset } from '../../../../model/dataset.ts';
import { createHashedSet, type TextSet } from './hashed-set.ts';
import { cellToText, dropCommonRows } from './items.ts';

export interface SequenceColumn {
  /** The column is a foreign key to a sequence's column. */
  readonly isReference: boolean;
  /** The ids of the rows from before the run. They mean the same in all runs. */
  readonly oldIds: TextSet;
}

/** The columns that hold the numbers of a sequence, as `TABLE.COLUMN`. */
export function findSequenceColumns(start: Dataset, end: Dataset): ReadonlyMap<string, SequenceColumn> {
  const found = new Map<string, SequenceColumn>();
  for (const { name, serial } of end.tables)
    for (const column of serial)
      found.set(`${name}.${column}`, { isReference: false, oldIds: findOldIds(start, name, column) });
  // The loop also visits the entries that it adds, so it follows chains of foreign keys.
  for (const [origin, { oldIds }] of found)
    for (const { name, references } of end.tables)
      for (const { column, table, target } of references)
        if (`${table}.${target}` === origin && !found.has(`${name}.${column}`))
          found.set(`${name}.${column}`, { isReference: true, oldIds });
  return found;
}

/** Each comparison of a sweep asks for the ids of the same start. */
const oldIdsOfTables = new WeakMap<DataTable, ReadonlyMap<string, TextSet>>();

/** The values that a column has before the runs. */
export function findOldIds(start: Dataset, name: string, column: string): TextSet {
  const table = findTable(start, name);
  if (table === undefined) return new Set();
  const columns =
    oldIdsOfTables.get(table) ??
    new Map(table.columns.map((one) => [one, createHashedSet(() => readColumn(table, one))]));
  oldIdsOfTables.set(table, columns);
  return columns.get(column) ?? new Set();
}

function findTable({ tables }: Dataset, name: string): DataTable | undefined {
  return tables.find((table) => table.name === name);
}

function readColumn({ rows, columns }: DataTable, column: string): Iterable<string> {
  const at = columns.indexOf(column);
  return pickEach(rows, (row) => cellToText(row[at] ?? null) ?? undefined);
}

/** The numbers that sequences gave out in a run and in the clean run. Any of them may be an id, even without a foreign key. */
export interface NewIds {
  /** Concurrent requests may have swapped any of these. */
  readonly all: ReadonlySet<string>;
  /** Those of the sequences that went further than in the clean run. */
  readonly shifted: ReadonlySet<string>;
  /** The Redis keys that serve as a shifted sequence. */
  readonly counters: readonly string[];
}

/** The ids that one sequence gave out in both runs. `counter`: its key, if it is one in Redis. */
interface SequenceUse {
  readonly ids: readonly string[];
  readonly isShifted: boolean;
  readonly counter?: string;
}

export function findNewIds(start: Dataset, clean: Dataset, found: Dataset): NewIds {
  // `otherIds` are from the other store of a sweep with two stores.
  const columns = [...listColumnUses(start, clean, found), compareIds(clean.otherIds, found.otherIds)];
  const shiftedRows = new Set(columns.flatMap(({ ids, isShifted }) => (isShifted ? ids : [])));
  const uses = [...columns, ...listCounterUses(start, clean, found, shiftedRows)];
  const shifted = uses.filter(({ isShifted }) => isShifted);
  return {
    all: new Set(uses.flatMap(({ ids }) => ids)),
    shifted: new Set(shifted.flatMap(({ ids }) => ids)),
    counters: shifted.flatMap(({ counter }) => counter ?? []),
  };
}

function compareIds(
  clean: ReadonlySet<string> = new Set(),
  found: ReadonlySet<string> = new Set(),
): SequenceUse {
  return { ids: [...found, ...clean], isShifted: [...found].some((id) => !clean.has(id)) };
}

function listColumnUses(start: Dataset, clean: Dataset, found: Dataset): readonly SequenceUse[] {
  return clean.tables.flatMap(({ name, serial }) =>
    serial.map((column) => {
      const [before, old] = [findTable(start, name), findOldIds(start, name, column)];
      const readNew = (data: Dataset): ReadonlySet<string> => {
        const table = findTable(data, name);
        if (table === undefined) return new Set();
        const rows = before === undefined ? table.rows : dropCommonRows(table, before)[0];
        return new Set([...readColumn({ ...table, rows }, column)].filter((id) => !old.has(id)));
      };
      return compareIds(readNew(clean), readNew(found));
    }),
  );
}

/**
 * The Redis counters that serve as sequences. A counter is one if its name says so, or if a new key is named after its
 * value in both runs: `order:3` in this run, and `order:2` in the clean run. The second sign proves nothing if the value
 * is also in `rowIds`, because the key may be named after a row.
 */
function listCounterUses(
  start: Dataset,
  clean: Dataset,
  found: Dataset,
  rowIds: ReadonlySet<string>,
): readonly SequenceUse[] {
  // Only a counter that the clean run has changed can be a sequence.
  const [cleanCounters, oldCounters] = dropCommon(clean.keys, start.keys, { areUnique: true }).map(
    readCounters,
  );
  if (cleanCounters!.size === 0) return [];

  const [oldNames, cleanNames] = [start, clean].map(({ keys }) =>
    createHashedSet(() => pickEach(keys, ({ name }) => name)),
  );
  // Only the written keys matter: a counter that this run has left alone is below that of the clean run.
  const [written] = dropCommon(found.keys, start.keys, { areUnique: true });
  const numbersInNames = written.flatMap(({ name }) =>
    oldNames!.has(name) ? [] : [...name.matchAll(/\d+/g)],
  );
  const byNumber = Map.groupBy(numbersInNames, ([number]) => Number(number));

  const uses: SequenceUse[] = [];
  for (const [counter, value] of readCounters(written)) {
    const oldValue = oldCounters!.get(counter) ?? 0;
    const cleanValue = cleanCounters!.get(counter) ?? 0;
    if (cleanValue <= oldValue || value < cleanValue || value - oldValue > maxIds) continue;

    const isShifted = value > cleanValue;
    const namesKey = byNumber.get(value)?.some(({ 0: number, index, input: name }) => {
      const nameInClean = name.slice(0, index) + cleanValue + name.slice(index + number.length);
      return cleanNames!.has(nameInClean) && !(isShifted && cleanNames!.has(name));
    });
    const isSequence = (namesKey === true && !rowIds.has(String(value))) || sequenceNames.test(counter);
    if (!isSequence) continue;

    const ids = Array.from({ length: value - oldValue }, (_, i) => String(oldValue + i + 1));
    uses.push({ counter, isShifted, ids });
  }
  return uses;
}

const maxIds = 100_000;
/** Such as `order:id`, `jobs.seq` or `next_order_id`. */
const sequenceNames = /[:.](?:id|seq|sequence)$|(?:^|[:.])next(?:\w*[_-]id|\w*Id|id)$/;

/** The keys that hold a small whole number. */
export function readCounters(keys: Iterable<DataKey>): ReadonlyMap<string, number> {
  const counters = new Map<string, number>();
  for (const key of keys) {
    const [name, value] = ('fields' in key && key.fields[0]) || [];
    if (name === '' && /^\d{1,9}$/.test(value ?? '')) counters.set(key.name, Number(value));
  }
  return counters;
}

/**
 * Whether the numbers in a field may be ids, although no foreign key says so. A count that is one too high looks like a
 * shifted id, so a bare number needs a name such as `order_id`.
 */
export function mayHoldIds(field: string, value: string): boolean {
  return Number.isNaN(Number(value)) || isIdName(field);
}

export function isIdName(field: string): boolean {
  return /(?:^|[\W_])(?:ids?|ref|key|args)$|(?:Ids?|ID|Ref|Key)$/.test(field);
}
