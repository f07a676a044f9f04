import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { dropCommon, pickEach } from '../../lib/paged.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { DataFields, DataKey, DataTable, Dataset } from '../../model/dataset.ts';
import type { ColumnValue } from '../../replication/log/entry.ts';
import { parseJson } from '../../lib/parse-json.ts';

/** The unit of a comparison: a row of a table, a string or a hash, or a member of a list, a set or a stream. */
export interface DataItem {
  readonly kind: 'row' | 'key' | 'member';
  /** The name of its table or key. */
  readonly owner: string;
  readonly fields: DataFields;
  /** The names of the fields that tell it from the other items of its owner. */
  readonly key: readonly string[];
  readonly expiresAtMs?: number | undefined;
  /** Equal for items that are exactly equal. */
  readonly text: string;
}

/** A value inside an item. The path has the name of its field, and then the names inside JSON. */
export interface DataLeaf {
  readonly path: readonly string[];
  readonly value: string;
}

/** A key that expires has this field. The time itself depends on the run. */
export const ttlField = '(TTL)';

const deepestJson = 32;

/** The items of a dataset. A baseline may have millions, so an item exists only while a loop or a comparison needs it. */
export class DataItems implements Iterable<DataItem> {
  readonly data: Dataset;
  readonly #hidden: ReadonlySet<string>;
  #sizes: readonly OwnerSize[] | undefined;

  /** `hidden`: the tables and keys that have no items. */
  constructor(data: Dataset, hidden: ReadonlySet<string> = new Set()) {
    this.data = data;
    this.#hidden = hidden;
  }

  *[Symbol.iterator](): Generator<DataItem> {
    for (const table of this.data.tables)
      if (!this.#hidden.has(table.name)) for (const row of table.rows) yield makeRow(table, row);
    for (const key of this.data.keys) yield* this.listOfKey(key);
  }

  /** The items of both datasets, without most of those that both have. `cancelEqual` leaves the same of them as of all. */
  contrast(other: DataItems): TwoSides<DataItem> {
    const twins = Map.groupBy(other.data.tables, identifyTable);
    const rows = this.data.tables.map((table) => table.rows);
    const otherRows = new Map<DataTable, DataTable['rows']>();
    for (const [at, table] of this.data.tables.entries()) {
      const twin = twins.get(identifyTable(table))?.shift();
      if (twin === undefined) continue;
      const [own, others] = dropCommonRows(table, twin);
      rows[at] = own;
      otherRows.set(twin, others);
    }
    const keys = dropCommon(this.data.keys, other.data.keys, { areUnique: true });
    return [
      this.#listPart(rows, keys[0]),
      other.#listPart(
        other.data.tables.map((table) => otherRows.get(table) ?? table.rows),
        keys[1],
      ),
    ];
  }

  /** The number of rows or members in the tables or keys that `isWanted` accepts. */
  countOf(kind: 'row' | 'member', isWanted: (owner: string) => boolean): number {
    const sizes =
      kind === 'row'
        ? this.data.tables.map(({ name, rows }): OwnerSize => [name, rows.length])
        : (this.#sizes ??= [...pickEach(this.data.keys, countMembers)]);
    return sizes.reduce(
      (sum, [name, size]) => (!this.#hidden.has(name) && isWanted(name) ? sum + size : sum),
      0,
    );
  }

  listOfKey(key: DataKey): readonly DataItem[] {
    const { name, expiresAtMs } = key;
    if (this.#hidden.has(name)) return [];
    const { fields, members } = splitKey(key);
    return [
      ...(fields.length === 0 ? [] : [makeItem('key', name, fields, [], expiresAtMs)]),
      ...members.map((member) => makeItem('member', name, member, [''], expiresAtMs)),
    ];
  }

  #listPart(rows: readonly DataTable['rows'][], keys: readonly DataKey[]): readonly DataItem[] {
    const tables = this.data.tables.map((table, at) => ({ ...table, rows: rows[at]! }));
    return [...new DataItems({ ...this.data, tables, keys }, this.#hidden)];
  }
}

type OwnerSize = readonly [owner: string, size: number];

function countMembers(key: DataKey): OwnerSize | undefined {
  const { length } = splitKey(key).members;
  return length === 0 ? undefined : [key.name, length];
}

function identifyTable({ name, columns }: DataTable): string {
  return JSON.stringify([name, columns]);
}

/** Rows with other columns have nothing in common. */
export function dropCommonRows(
  one: DataTable,
  other: DataTable,
): readonly [DataTable['rows'], DataTable['rows']] {
  if (identifyTable(one) !== identifyTable(other)) return [one.rows, other.rows];
  return dropCommon(one.rows, other.rows, { areUnique: one.key.length > 0 && other.key.length > 0 });
}

function splitKey(key: DataKey): { readonly fields: DataFields; readonly members: readonly DataFields[] } {
  const expiry: DataFields = key.expiresAtMs === undefined ? [] : [[ttlField, 'set']];
  const own = 'fields' in key ? key.fields : [];
  return {
    fields: [...own.filter((field) => !isNumberedRecord(field)), ...expiry],
    members: 'members' in key ? key.members : own.filter(isNumberedRecord).map((field) => [field]),
  };
}

/** A hash of JSON objects by their ids serves as a table, so each object is an item. */
function isNumberedRecord([name, value]: DataFields[number]): boolean {
  return /^(?:\d+|[\da-f-]{36})$/.test(name) && value?.startsWith('{') === true;
}

function makeRow({ name, columns, key }: DataTable, row: readonly ColumnValue[]): DataItem {
  const fields: DataFields = columns.map((column, i) => [column, cellToText(row[i]!)]);
  return makeItem('row', name, fields, key);
}

function makeItem(
  kind: DataItem['kind'],
  owner: string,
  fields: DataFields,
  key: readonly string[],
  expiresAtMs?: number,
): DataItem {
  return { kind, owner, fields, key, expiresAtMs, text: JSON.stringify([kind, owner, fields]) };
}

export function cellToText(value: ColumnValue): string | null {
  if (value === null) return null;
  return typeof value === 'object' ? Object.values(value)[0]! : String(value);
}

/** A null has no leaf. All elements of an array have the path of the array. */
export function listLeaves({ fields }: DataItem): readonly DataLeaf[] {
  const leaves: DataLeaf[] = [];
  const add = (path: readonly string[], value: unknown): void => {
    if (value === null) return;
    const inner = typeof value === 'string' ? parseIfJson(value) : (value as object);
    if (typeof inner !== 'object') leaves.push({ path, value: inner });
    else if (Object.keys(inner).length === 0) leaves.push({ path, value: JSON.stringify(inner) });
    else if (Array.isArray(inner)) for (const element of inner) add(path, element);
    else for (const [name, child] of Object.entries(inner)) add([...path, name], child);
  };
  for (const [name, value] of fields) add(name === '' ? [] : [name], value);
  return leaves;
}

/** Returns other texts unchanged. Numbers stay texts, because a double would round long ones. */
function parseIfJson(text: string): object | string {
  if (!/^\s*[[{]/.test(text) || isJsonDeeperThan(text, deepestJson)) return text;
  const revive = (_: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === 'number' || typeof value === 'boolean' ? (context?.source ?? String(value)) : value;
  return tryOr(() => parseJson(text, revive) as object, text);
}

export type TwoSides<T> = readonly [readonly T[], readonly T[]];

/** Removes pairs with the same text from two multisets. */
export function cancelEqual<T>([left, right]: TwoSides<T>, textOf: (item: T) => string): TwoSides<T> {
  const open = Map.groupBy(right.toReversed(), textOf);
  const onlyLeft = left.filter((item) => open.get(textOf(item))?.pop() === undefined);
  return [onlyLeft, [...open.values()].flat().toReversed()];
}
