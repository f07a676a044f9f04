import { dropCommon, pickEach } from '../../lib/paged.ts';
import type { DataKey, DataTable, Dataset } from '../../model/dataset.ts';
import { createHashedSet, type TextSet } from './hashed-set.ts';
import { cellToText, dropCommonRows } from './items.ts';

export interface SequenceColumn {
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

/** The numbers that sequences gave out in a run and in the clean run. */
export interface NewIds {
  /** Concurrent requests may have swapped any of these. */
  readonly all: ReadonlySet<string>;
  /** Those of the sequences that went further than in the clean run. */
  readonly shifted: ReadonlySet<string>;
  /** The keys that serve as such a sequence. */
  readonly counters: readonly string[];
}

interface SequenceUse {
  readonly ids: readonly string[];
  readonly isShifted: boolean;
  readonly counter?: string;
}

export function findNewIds(start: Dataset, clean: Dataset, found: Dataset): NewIds {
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
 * A counter is a sequence if its name says so, or if a new key has its value in the name in both runs: `order:3` here, and
 * `order:2` there. That proves nothing if the value is also in `rowIds`, because the key may be named after a row.
 */
function listCounterUses(
  start: Dataset,
  clean: Dataset,
  found: Dataset,
  rowIds: ReadonlySet<string>,
): readonly SequenceUse[] {
  // Only a counter that the clean run has changed can be a sequence.
  const [expected, before] = dropCommon(clean.keys, start.keys, { areUnique: true }).map(readCounters);
  if (expected!.size === 0) return [];
  const [oldNames, cleanNames] = [start, clean].map(({ keys }) =>
    createHashedSet(() => pickEach(keys, ({ name }) => name)),
  );
  // A counter that is as at the start is below that of the clean run.
  const [written] = dropCommon(found.keys, start.keys, { areUnique: true });
  const numbered = written.flatMap(({ name }) => (oldNames!.has(name) ? [] : [...name.matchAll(/\d+/g)]));
  const byNumber = Map.groupBy(numbered, ([number]) => Number(number));
  return [...readCounters(written)].flatMap(([counter, now]) => {
    const [old = 0, then = 0] = [before!.get(counter), expected!.get(counter)];
    if (then <= old || now < then || now - old > maxIds) return [];
    const isShifted = now > then;
    const namesKey = byNumber.get(now)?.some(({ 0: number, index, input: name }) => {
      const twin = name.slice(0, index) + then + name.slice(index + number.length);
      return cleanNames!.has(twin) && !(isShifted && cleanNames!.has(name));
    });
    if ((namesKey !== true || rowIds.has(String(now))) && !sequenceNames.test(counter)) return [];
    return [{ counter, isShifted, ids: Array.from({ length: now - old }, (_, i) => String(old + i + 1)) }];
  });
}

const maxIds = 100_000;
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
 * Whether the numbers in a field may be ids, although no foreign key says so. A balance or a count must never be taken for
 * one, so a bare number needs a telling name.
 */
export function mayHoldIds(field: string, value: string): boolean {
  return Number.isNaN(Number(value)) || isIdName(field);
}

export function isIdName(field: string): boolean {
  return /(?:^|[\W_])(?:ids?|ref|key|args)$|(?:Ids?|ID|Ref|Key)$/.test(field);
}
