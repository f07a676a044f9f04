/**
 * Helpers for the changes of rows in log entries. Keys and values are rows too, of the table `kv`.
 *
 * A store's *digest* is the sum of the hashes of all its rows, so it does not depend on their order, and each change
 * updates it cheaply. For example, changing x from 1 to 2 subtracts the hash of the old row, and adds that of the new one.
 */
import { assert, unreachable } from '../../lib/assert.ts';
import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import { isWriteEntry, type EntryBody, type Row, type RowChange } from '../log/entry.ts';
import { namedKeys } from '../requests/request.ts';

/** The columns must be in the order of the table. */
export function rowHash(table: string, row: Row): Hash48 {
  return hash48(`${table}|${JSON.stringify(row)}`);
}

/** The digest after `change`, from the one before. */
export function digestAfter(digest: Hash48, { table, old, new: now }: RowChange): Hash48 {
  const without = old === null ? digest : subtractHash(digest, rowHash(table, old));
  return now === null ? without : addHash(without, rowHash(table, now));
}

/** The same as `rowHash('kv', { key, value })`, but usually without `JSON.stringify`, which takes longer than the hash. */
export function pairHash(key: string, value: string): Hash48 {
  if (mayNeedEscape.test(key) || mayNeedEscape.test(value)) return rowHash('kv', { key, value });
  return hash48(`kv|{"key":"${key}","value":"${value}"}`);
}

/** Control characters, the quote, the backslash and surrogates. */
const mayNeedEscape = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** `digestAfter` for a change of a key. */
export function digestAfterKey(digest: Hash48, { key, old, new: now }: KeyChange): Hash48 {
  const without = old === null ? digest : subtractHash(digest, pairHash(key, old));
  return now === null ? without : addHash(without, pairHash(key, now));
}

/** The number of rows that `change` adds to the table: 1, 0 or -1. */
export function growth(change: RowChange | KeyChange): number {
  return (change.old === null ? 1 : 0) - (change.new === null ? 1 : 0);
}

/** The changed rows that the entry names. The entries of a statement log and of a wal log name none. */
export function changesOf(body: EntryBody): readonly RowChange[] {
  switch (body.kind) {
    case 'rows':
    case 'changes':
      return body.changes;
    case 'schema':
      return body.steps.filter((step) => typeof step !== 'string');
    case 'statement':
    case 'operation':
    case 'pages':
    case 'epochStart':
    case 'config':
      return [];
    default:
      return unreachable(body);
  }
}

/**
 * How many changes an entry stands for. A store adds this number when it executes a write, and subtracts it when it
 * appends the entry. The count must be 0 at a commit, or the state would differ from the log.
 */
export function countUnlogged(body: EntryBody): number {
  if (body.kind === 'rows') return body.changes.length;
  return isWriteEntry({ body }) ? 1 : 0;
}

/** An entry changes keys or tables, never both, because SQL cannot write to `kv`. */
export function writesKeys(changes: readonly RowChange[]): boolean {
  return changes.every(({ table }) => table === 'kv');
}

/** The changes that undo `changes`: each one reversed, the last one first. */
export function inverse(changes: readonly RowChange[]): readonly RowChange[] {
  return changes.toReversed().map(({ table, old, new: now, rowids }) => ({
    table,
    old: now,
    new: old,
    ...(rowids && { rowids: [rowids[1], rowids[0]] as const }),
  }));
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** A change of the `kv` table: a key with its value before and after, which is null where the key does not exist. */
export interface KeyChange {
  readonly key: string;
  readonly old: string | null;
  readonly new: string | null;
}

export function keyChange(key: string, old: string | null, value: string | null): RowChange {
  return {
    table: 'kv',
    old: old === null ? null : { key, value: old },
    new: value === null ? null : { key, value },
  };
}

/** The inverse of `keyChange`; null for a change that cannot be one of the `kv` table. */
export function asKeyChange({ table, old, new: now }: RowChange): KeyChange | null {
  const key = (old ?? now)?.['key'];
  if (table !== 'kv' || typeof key !== 'string' || !isPair(old, key) || !isPair(now, key)) return null;
  return { key, old: old?.value ?? null, new: now?.value ?? null };
}

/** The keys that the entry writes, as far as it names them: pages do not. */
export function keysWritten(body: EntryBody): readonly string[] {
  if (body.kind === 'operation') return namedKeys(body.op) ?? [];
  return changesOf(body).flatMap(({ table, old, new: now }) => {
    const key = (old ?? now)?.['key'];
    return table === 'kv' && typeof key === 'string' ? [key] : [];
  });
}

function isPair(row: Row | null, key: string): row is (Row & KeyValue) | null {
  return row === null || (row['key'] === key && typeof row['value'] === 'string');
}

/** Why an entry cannot be applied: the row in the store is not the row that the entry changes. */
export function describeMisfit(change: RowChange, key: readonly string[]): string {
  const row = change.old ?? change.new;
  assert(row !== null, 'a change has a row before or after it');
  const values = key.length === 0 ? Object.values(row) : key.map((column) => row[column] ?? null);
  const where = `${change.table} ${values.map((value) => JSON.stringify(value).slice(0, 80)).join(', ')}`;
  return change.old === null ? `${where} already exists` : `${where} is not as it was before the entry`;
}
