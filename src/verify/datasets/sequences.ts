import type { DataTable, Dataset } from '../../model/dataset.ts';
import { cellToText } from './items.ts';

export interface SequenceColumn {
  readonly isReference: boolean;
  /** The ids of the rows from before the run. They mean the same in all runs. */
  readonly oldIds: ReadonlySet<string>;
}

/** The columns that hold the numbers of a sequence, as `TABLE.COLUMN`. */
export function findSequenceColumns(start: Dataset, end: Dataset): ReadonlyMap<string, SequenceColumn> {
  const found = new Map<string, SequenceColumn>();
  for (const { name, serial } of end.tables)
    for (const column of serial)
      found.set(`${name}.${column}`, { isReference: false, oldIds: readColumn(start.tables, name, column) });
  // The loop also visits the entries that it adds, so it follows chains of foreign keys.
  for (const [origin, { oldIds }] of found)
    for (const { name, references } of end.tables)
      for (const { column, table, target } of references)
        if (`${table}.${target}` === origin && !found.has(`${name}.${column}`))
          found.set(`${name}.${column}`, { isReference: true, oldIds });
  return found;
}

function readColumn(tables: readonly DataTable[], table: string, column: string): ReadonlySet<string> {
  const { rows = [], columns = [] } = tables.find(({ name }) => name === table) ?? {};
  const at = columns.indexOf(column);
  return new Set(rows.flatMap((row) => cellToText(row[at] ?? null) ?? []));
}

/** The sequences that gave out other numbers than in the clean run. */
export interface ShiftedIds {
  /** Their numbers in both runs. */
  readonly ids: ReadonlySet<string>;
  /** The keys that serve as such a sequence. */
  readonly counters: ReadonlySet<string>;
}

export function findShiftedIds(start: Dataset, clean: Dataset, found: Dataset): ShiftedIds {
  const ids = new Set<string>();
  for (const { name, serial } of clean.tables)
    for (const column of serial) {
      const [here, there] = [readColumn(found.tables, name, column), readColumn(clean.tables, name, column)];
      if ([...here].every((id) => there.has(id))) continue;
      const old = readColumn(start.tables, name, column);
      for (const id of [...here, ...there]) if (!old.has(id)) ids.add(id);
    }
  const counters = new Set<string>();
  const [before, expected] = [readCounters(start), readCounters(clean)];
  const cleanNames = new Set(clean.keys.map(({ name }) => name));
  const newNames = found.keys.map(({ name }) => name).filter((name) => !cleanNames.has(name));
  for (const [counter, now] of readCounters(found)) {
    const then = expected.get(counter) ?? now;
    if (now <= then) continue;
    // A counter is a sequence if the name of a key has followed it: `order:3` in place of `order:2`.
    const renumber = (name: string): string =>
      name.replace(new RegExp(`(?<!\\d)${now}(?!\\d)`), String(then));
    if (!newNames.some((name) => cleanNames.has(renumber(name)))) continue;
    counters.add(counter);
    const old = Math.max(before.get(counter) ?? 0, now - mostIds);
    for (let id = old + 1; id <= now; id += 1) ids.add(String(id));
  }
  return { ids, counters };
}

const mostIds = 100_000;

function readCounters({ keys }: Dataset): ReadonlyMap<string, number> {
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
  return Number.isNaN(Number(value)) || /(?:^|[\W_])(?:ids?|ref|key|args)$|(?:Ids?|ID|Ref|Key)$/.test(field);
}
