/**
 * Reads and writes `kv`, the table of the users' keys and values. Each write yields the old value, which the log entry and
 * the digest need: if "a" is 1, `assign('a', '2')` returns '1'.
 */
import type { DatabaseSync } from 'node:sqlite';
import { asKeyChange, type KeyChange } from '../../replication/store/rows.ts';
import type { KvTable } from '../../replication/store/store-medium.ts';
import type { Capture } from './capture.ts';

/**
 * The table has rowids. WITHOUT ROWID would store the values in the B-tree of the keys: a put of 100 bytes took a third
 * longer, and values of 1 KB made the file four times as large. The name has no prefix `replab_`, because the table is the
 * users', and every log entry names it.
 */
export const kvSchema = 'create table kv (key text primary key not null, value text not null)';

/** Reads and writes the table `kv` of any connection. */
export type KvStatements = Omit<KvTable, 'tryChange'>;

export function kvStatements(sql: DatabaseSync): KvStatements {
  const get = sql.prepare('select value from kv where key = ?');
  // An array costs half as much as an object.
  get.setReturnArrays(true);
  const all = sql.prepare('select key, value from kv order by key');
  const after = sql.prepare('select key, value from kv where key > ? order by key');
  return {
    get: (key) => (get.get(key) as unknown as readonly [string] | undefined)?.[0] ?? null,
    assign: keyWriter(sql),
    *pairsAfter(key) {
      const rows = key === null ? all.iterate() : after.iterate(key);
      for (const row of rows as Iterable<unknown> as Iterable<{ key: string; value: string }>) {
        yield [row.key, row.value];
      }
    },
  };
}

/**
 * Writes a key and returns its old value, which UPDATE and DELETE pass to a JavaScript function in their WHERE clause.
 * The alternatives are worse: RETURNING cannot give the old value of an UPDATE, a SELECT would search the key twice,
 * and with a trigger SQLite copies each page before it changes. The statements run with `get`, because `run` builds a
 * result object.
 */
function keyWriter(sql: DatabaseSync): KvTable['assign'] {
  let old: string | null = null;
  sql.function('replab_note_value', (value) => {
    old = value as string;
    return 1;
  });
  const add = sql.prepare('insert into kv values (?, ?)');
  const replace = sql.prepare('update or fail kv set value = ? where key = ? and replab_note_value(value)');
  const remove = sql.prepare('delete from kv where key = ? and replab_note_value(value)');
  return (key, value) => {
    old = null;
    if (value === null) remove.get(key);
    else replace.get(value, key);
    if (old === null && value !== null) add.get(key, value);
    return old;
  };
}

/** Reports each change to `capture`, which updates the digest. `beginRead` lets the reads of one turn share a transaction. */
export function kvRows(sql: DatabaseSync, capture: Capture, beginRead: () => void): KvTable {
  const { get, assign, pairsAfter } = kvStatements(sql);
  const add = sql.prepare('insert into kv values (?, ?) on conflict do nothing');
  const replace = sql.prepare('update kv set value = ? where key = ? and value = ?');
  const removeOld = sql.prepare('delete from kv where key = ? and value = ?');
  // A follower applies a change only if the row has the old value, which the statement itself checks.
  const replaceOld = ({ key, old, new: value }: KeyChange) => {
    if (old === null) return add.run(key, value);
    return value === null ? removeOld.run(key, old) : replace.run(value, key, old);
  };
  return {
    get(key) {
      beginRead();
      return get(key);
    },
    assign(key, value) {
      const old = assign(key, value);
      capture.count({ key, old, new: value });
      return old;
    },
    tryChange(row) {
      const change = asKeyChange(row);
      if (change === null || replaceOld(change).changes !== 1) return false;
      capture.count(change);
      return true;
    },
    pairsAfter,
  };
}
