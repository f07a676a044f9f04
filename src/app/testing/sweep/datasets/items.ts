/**
 * Splits SQL tables and Redis keys alike into *items*, so that the data of two runs can be compared as multisets. An
 * item then splits into *leaves*, its single values, so that a comparison can ignore some:
 *
 *     data                                  items                         leaves
 *     the row (1, '{"tags":["a","b"]}')     one `row`                     id = 1, doc.tags = a, doc.tags = b
 *     the hash user:1 with name = Ann       one `key`                     name = Ann
 *     the list jobs with x, x               two equal items of `member`   x in each
 */
import { isJsonDeeperThan } from '../../../../lib/nesting.ts';
import { dropCommon, pickEach } from '../../../../lib/paged.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import type { DataFields, DataKey, DataTable, Dataset } from '../../../../model/dataset.ts';
import type { ColumnValue } from '../../../../replication/log/entry.ts';

/** The unit of a comparison: a row of a table, a string or a hash, or a member of a list, a set or a stream. */
export interface DataItem {
  readonly kind: 'row' | 'key' | 'member';
  /** The name of its table or key. */
  readonly owner: string;
  readonly fields: DataFields;
  /** The fields that identify it within its table or key, such as the columns of a primary key. */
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

/** An extra field of each key that expires. Its value is always `set`, because the time differs from run to run. */
export const ttlField = '(TTL)';

const deepestJson = 32;

/**
 * The items of a dataset. There may be millions, so an item exists only while a loop or a comparison needs it. To
 * compare two datasets, `contrast` cheaply drops most of what they share, and `cancelEqual` drops the rest of it.
 */
export class DataItems implements Iterable<DataItem> {
  readonly data: Dataset;
  readonly #hidden: ReadonlySet<string>;
  #memberCounts: readonly OwnerSize[] | undefined;

  /** `hidden`: the names of the tables and keys to leave out. */
  constructor(data: Dataset, hidden: ReadonlySet<string> = new Set()) {
    this.data = data;
    this.#hidden = hidden;
  }

  *[Symbol.iterator](): Generator<DataItem> {
    for (const table of this.data.tables)
      if (!this.#hidden.has(table.name)) for (const row of table.rows) yield makeRow(table, row);
    for (const key of this.data.keys) yield* this.listOfKey(key);
  }

  /**
   * `[items of this dataset, items of the other]`, without the rows and keys that are the same in both. Some equal
   * items remain, such as the unchanged members of a changed list. The result of `cancelEqual` is as if none had been
   * dropped.
   */
  contrast(other: DataItems): TwoSides<DataItem> {
    const ownTables = [...this.data.tables];
    const otherRows = new Map<DataTable, DataTable['rows']>();

    // A table without a twin (same name and columns) keeps all its rows.
    const twins = Map.groupBy(other.data.tables, identifyTable);
    for (const [at, table] of this.data.tables.entries()) {
      const twin = twins.get(identifyTable(table))?.shift();
      if (twin === undefined) continue;
      const [rows, twinRows] = dropCommonRows(table, twin);
      ownTables[at] = { ...table, rows };
      otherRows.set(twin, twinRows);
    }
    const otherTables = other.data.tables.map((table) => ({
      ...table,
      rows: otherRows.get(table) ?? table.rows,
    }));

    const [ownKeys, otherKeys] = dropCommon(this.data.keys, other.data.keys, { areUnique: true });
    return [this.#listItems(ownTables, ownKeys), other.#listItems(otherTables, otherKeys)];
  }

  /** The number of rows or members in the tables or keys that `isWanted` accepts. */
  countOf(kind: 'row' | 'member', isWanted: (owner: string) => boolean): number {
    const sizes =
      kind === 'row'
        ? this.data.tables.map(({ name, rows }): OwnerSize => [name, rows.length])
        : (this.#memberCounts ??= [...pickEach(this.data.keys, countMembers)]);
    let total = 0;
    for (const [name, size] of sizes) if (!this.#hidden.has(name) && isWanted(name)) total += size;
    return total;
  }

  /** One item for the key's fields, if it has any, and one for each member. A bare value has the field name `''`. */
  listOfKey(key: DataKey): readonly DataItem[] {
    const { name, expiresAtMs } = key;
    if (this.#hidden.has(name)) return [];
    const { fields, members } = splitKey(key);
    return [
      ...(fields.length === 0 ? [] : [makeItem('key', name, fields, [], expiresAtMs)]),
      ...members.map((member) => makeItem('member', name, member, [''], expiresAtMs)),
    ];
  }

  #listItems(tables: readonly DataTable[], keys: readonly DataKey[]): readonly DataItem[] {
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

/** The rows of each table, without those that both have equally often. Only twins have rows in common. */
export function dropCommonRows(
  one: DataTable,
  other: DataTable,
): readonly [DataTable['rows'], DataTable['rows']] {
  if (identifyTable(one) !== identifyTable(other)) return [one.rows, other.rows];
  return dropCommon(one.rows, other.rows, { areUnique: one.key.length > 0 && other.key.length > 0 });
}

function splitKey(key: DataKey): { readonly fields: DataFields; readonly members: readonly DataFields[] } {
  const expiry: DataFields = key.expiresAtMs === undefined ? [] : [[ttlField, 'set']];
  if ('members' in key) return { fields: expiry, members: key.members };

  const plainFields = key.fields.filter((field) => !isNumberedRecord(field));
  const records = key.fields.filter(isNumberedRecord);
  return { fields: [...plainFields, ...expiry], members: records.map((record) => [record]) };
}

/** A JSON object under a number or UUID, as in `17 = {…}`. Such a hash serves as a table, so this is a member. */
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

/** A value with a type tag, such as `{ blob: 'ff' }`, gives the text inside. */
export function cellToText(value: ColumnValue): string | null {
  if (value === null) return null;
  return typeof value === 'object' ? Object.values(value)[0]! : String(value);
}

/** The values in an item's fields, also inside JSON. A null has no leaf, and an empty `[]` or `{}` is one. */
export function listLeaves({ fields }: DataItem): readonly DataLeaf[] {
  const leaves: DataLeaf[] = [];
  for (const [name, value] of fields) addLeaves(leaves, name === '' ? [] : [name], value);
  return leaves;
}

function addLeaves(leaves: DataLeaf[], path: readonly string[], value: unknown): void {
  if (value === null) return;
  const parsed = typeof value === 'string' ? parseIfJson(value) : (value as object);
  if (typeof parsed !== 'object') {
    leaves.push({ path, value: parsed });
  } else if (Object.keys(parsed).length === 0) {
    leaves.push({ path, value: JSON.stringify(parsed) });
  } else if (Array.isArray(parsed)) {
    // The index is no part of the path.
    for (const element of parsed) addLeaves(leaves, path, element);
  } else {
    for (const [name, child] of Object.entries(parsed)) addLeaves(leaves, [...path, name], child);
  }
}

/** Parses a JSON object or array, and returns other text as it is. Numbers stay text: a double rounds long ones. */
function parseIfJson(text: string): object | string {
  if (!/^\s*[[{]/.test(text) || isJsonDeeperThan(text, deepestJson)) return text;
  const revive = (_: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === 'number' || typeof value === 'boolean' ? (context?.source ?? String(value)) : value;
  return tryOr(() => JSON.parse(text, revive) as object, text);
}

export type TwoSides<T> = readonly [readonly T[], readonly T[]];

/** The multiset difference in both directions: `[a, a, b]` and `[a, c]` leave `[a, b]` and `[c]`. */
export function cancelEqual<T>([left, right]: TwoSides<T>, textOf: (item: T) => string): TwoSides<T> {
  // The groups are reversed, so that `pop` takes the earliest item.
  const unmatched = Map.groupBy(right.toReversed(), textOf);
  const onlyLeft: T[] = [];
  for (const item of left) {
    const match = unmatched.get(textOf(item))?.pop();
    if (match === undefined) onlyLeft.push(item);
  }
  const onlyRight = [...unmatched.values()].flat().toReversed();
  return [onlyLeft, onlyRight];
}
