import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { DataFields, DataTable, Dataset } from '../../model/dataset.ts';
import type { ColumnValue } from '../../replication/entry.ts';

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

export function listDataItems({ tables, keys }: Dataset): readonly DataItem[] {
  const ofKeys = keys.flatMap(({ name, expiresAtMs, ...value }) => {
    const expiry: DataFields = expiresAtMs === undefined ? [] : [[ttlField, 'set']];
    const own = 'fields' in value ? value.fields : [];
    const fields = [...own.filter((field) => !isNumberedRecord(field)), ...expiry];
    const members = 'members' in value ? value.members : own.filter(isNumberedRecord).map((field) => [field]);
    return [
      ...(fields.length === 0 ? [] : [makeItem('key', name, fields, [], expiresAtMs)]),
      ...members.map((member) => makeItem('member', name, member, [''], expiresAtMs)),
    ];
  });
  return [...tables.flatMap(listRows), ...ofKeys];
}

/** A hash of JSON objects by their ids serves as a table, so each object is an item. */
function isNumberedRecord([name, value]: DataFields[number]): boolean {
  return /^(?:\d+|[\da-f-]{36})$/.test(name) && value?.startsWith('{') === true;
}

function listRows({ name, columns, key, rows }: DataTable): readonly DataItem[] {
  return rows.map((row) =>
    makeItem(
      'row',
      name,
      columns.map((column, i) => [column, cellToText(row[i]!)]),
      key,
    ),
  );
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
    const inner = typeof value === 'string' ? parseJson(value) : (value as object);
    if (typeof inner !== 'object') leaves.push({ path, value: inner });
    else if (Object.keys(inner).length === 0) leaves.push({ path, value: JSON.stringify(inner) });
    else if (Array.isArray(inner)) for (const element of inner) add(path, element);
    else for (const [name, child] of Object.entries(inner)) add([...path, name], child);
  };
  for (const [name, value] of fields) add(name === '' ? [] : [name], value);
  return leaves;
}

/** Returns other texts unchanged. Numbers stay texts, because a double would round long ones. */
function parseJson(text: string): object | string {
  if (!/^\s*[[{]/.test(text) || isJsonDeeperThan(text, deepestJson)) return text;
  const revive = (_: string, value: unknown, context?: { readonly source: string }): unknown =>
    typeof value === 'number' || typeof value === 'boolean' ? (context?.source ?? String(value)) : value;
  return tryOr(() => JSON.parse(text, revive) as object, text);
}

export type TwoSides<T> = readonly [readonly T[], readonly T[]];

/** Removes pairs with the same text from two multisets. */
export function cancelEqual<T>([left, right]: TwoSides<T>, textOf: (item: T) => string): TwoSides<T> {
  const open = Map.groupBy(right.toReversed(), textOf);
  const onlyLeft = left.filter((item) => open.get(textOf(item))?.pop() === undefined);
  return [onlyLeft, [...open.values()].flat().toReversed()];
}
