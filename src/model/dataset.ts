import { appendKept, pickEach, type Paged } from '../lib/paged.ts';
import type { ColumnValue } from '../replication/log/entry.ts';
import type { TableShape } from '../replication/sql/tables.ts';

/** The data of a cluster as its programs see them, without positions or versions. */
export interface Dataset extends StoredData {
  /** On the wall clock. */
  readonly readAtMs: number;
  /** Only in a snapshot of one of two stores: the ids that the sequences of the other gave out in the run. */
  readonly otherIds?: ReadonlySet<string>;
}

/** The name in `unread` if replab could read nothing at all. */
export const allDataName = 'the data';

export interface StoredData {
  readonly tables: readonly DataTable[];
  readonly keys: Paged<DataKey>;
  readonly unread: readonly { readonly name: string; readonly reason: string }[];
}

/**
 * Chooses the tables and keys for a read while a program runs. An engine may give more. It does not wait long for a lock,
 * because the program may hold it until the read ends.
 */
export type DataChoice = (name: string) => boolean;

export interface DataTable extends TableShape {
  readonly rows: Paged<readonly ColumnValue[]>;
  /** The columns that get their values from a sequence. */
  readonly serial: readonly string[];
  readonly references: readonly {
    readonly column: string;
    readonly table: string;
    readonly target: string;
  }[];
}

/** Pairs of a name and a value. A value that stands alone has the name `''`. */
export type DataFields = readonly (readonly [name: string, value: string | null])[];

/** A string or a hash has `fields`. A list, a set or a stream has `members`. */
export type DataKey = { readonly name: string; readonly expiresAtMs?: number } & (
  | { readonly fields: DataFields }
  | { readonly members: readonly DataFields[] }
);

/** For keys that hold strings. A key has several if it has siblings; equal siblings look like one value to a program. */
export function listStringKeys(keys: Iterable<readonly [string, readonly string[]]>): readonly DataKey[] {
  return [...keys]
    .filter(([, values]) => values.length > 0)
    .map(([name, values]) => ({ name, fields: Array.from(new Set(values), (value) => ['', value]) }));
}

/** `data` with the chosen tables and keys of `other`. */
export function addOwners(data: Dataset, other: Dataset, only: DataChoice): Dataset {
  return {
    ...data,
    tables: [...data.tables, ...other.tables.filter(({ name }) => only(name))],
    keys: appendKept(data.keys, other.keys, ({ name }) => only(name)),
  };
}

/** The data of a main store and of a second one. A key with the name of a table gets its database as a prefix, so that no rule confuses them. */
export function joinDatasets([main, second]: readonly Dataset[]): Dataset {
  if (second === undefined) return main!;
  const { tables, keys, unread } = main!;
  const names = new Set(tables.map(({ name }) => name));
  const renamed = pickEach(second.keys, (key) =>
    names.has(key.name) ? { ...key, name: `(db 0) ${key.name}` } : undefined,
  );
  return {
    tables,
    keys: appendKept([...keys, ...renamed], second.keys, ({ name }) => !names.has(name)),
    unread: [...unread, ...second.unread],
    readAtMs: second.readAtMs,
  };
}
