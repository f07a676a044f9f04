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

export function readColumn(tables: readonly DataTable[], table: string, column: string): ReadonlySet<string> {
  const { rows = [], columns = [] } = tables.find(({ name }) => name === table) ?? {};
  const at = columns.indexOf(column);
  return new Set(rows.flatMap((row) => cellToText(row[at] ?? null) ?? []));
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
  const uses = [...listColumnUses(start, clean, found), ...listCounterUses(start, clean, found)];
  const shifted = uses.filter(({ isShifted }) => isShifted);
  return {
    all: new Set(uses.flatMap(({ ids }) => ids)),
    shifted: new Set(shifted.flatMap(({ ids }) => ids)),
    counters: shifted.flatMap(({ counter }) => counter ?? []),
  };
}

function listColumnUses(start: Dataset, clean: Dataset, found: Dataset): readonly SequenceUse[] {
  return clean.tables.flatMap(({ name, serial }) =>
    serial.map((column) => {
      const read = ({ tables }: Dataset): ReadonlySet<string> => readColumn(tables, name, column);
      const [old, there, here] = [read(start), read(clean), [...read(found)]];
      const ids = [...here, ...there].filter((id) => !old.has(id));
      return { ids, isShifted: here.some((id) => !there.has(id) && !old.has(id)) };
    }),
  );
}

/**
 * A counter is a sequence if its name says so, or if a new key has its value in the name in both runs: `order:3` here, and
 * `order:2` there.
 */
function listCounterUses(start: Dataset, clean: Dataset, found: Dataset): readonly SequenceUse[] {
  const [before, expected] = [readCounters(start), readCounters(clean)];
  const [oldNames, cleanNames] = [start, clean].map(({ keys }) => new Set(keys.map(({ name }) => name)));
  const numbered = found.keys.flatMap(({ name }) => (oldNames!.has(name) ? [] : [...name.matchAll(/\d+/g)]));
  const byNumber = Map.groupBy(numbered, ([number]) => Number(number));
  return [...readCounters(found)].flatMap(([counter, now]) => {
    const [old = 0, then = 0] = [before.get(counter), expected.get(counter)];
    if (then <= old || now < then || now - old > mostIds) return [];
    const isShifted = now > then;
    const namesKey = byNumber.get(now)?.some(({ 0: number, index, input: name }) => {
      const twin = name.slice(0, index) + then + name.slice(index + number.length);
      return cleanNames!.has(twin) && !(isShifted && cleanNames!.has(name));
    });
    if (namesKey !== true && !sequenceNames.test(counter)) return [];
    return [{ counter, isShifted, ids: Array.from({ length: now - old }, (_, i) => String(old + i + 1)) }];
  });
}

const mostIds = 100_000;
const sequenceNames = /[:.](?:id|seq|sequence)$|(?:^|[:.])next(?:\w*[_-]id|\w*Id|id)$/;

/** The keys that hold a small whole number. */
export function readCounters({ keys }: Dataset): ReadonlyMap<string, number> {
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
