import type { DatabaseSync } from 'node:sqlite';
import { asKeyChange, keyChange, type KeyChange } from '../../replication/rows.ts';
import type { KvTable } from '../../replication/store-medium.ts';
import type { Capture } from './capture.ts';

/**
 * The table has rowids. WITHOUT ROWID would store the values in the B-tree of the keys: a put took a third longer, and
 * values near a quarter of a page made the file four times as large.
 */
export const kvSchema = 'create table kv (key text primary key not null, value text not null)';

/** Reads and writes the table `kv` of any connection. */
export type KvStatements = Pick<KvTable, 'get' | 'assign' | 'pairsAfter'>;

export function kvStatements(sql: DatabaseSync): KvStatements {
  const get = sql.prepare('select value from kv where key = ?');
  // An array costs half as much as an object.
  get.setReturnArrays(true);
  const put = sql.prepare('insert into kv values (?, ?) on conflict do update set value = excluded.value');
  const remove = sql.prepare('delete from kv where key = ?');
  const all = sql.prepare('select key, value from kv order by key');
  const after = sql.prepare('select key, value from kv where key > ? order by key');
  return {
    get: (key) => (get.get(key) as unknown as readonly [string] | undefined)?.[0] ?? null,
    assign: (key, value) => void (value === null ? remove.run(key) : put.run(key, value)),
    *pairsAfter(key) {
      const rows = key === null ? all.iterate() : after.iterate(key);
      for (const row of rows as Iterable<unknown> as Iterable<{ key: string; value: string }>) {
        yield [row.key, row.value];
      }
    },
  };
}

/** `beginRead`: `Transaction.read`. */
export function kvRows(sql: DatabaseSync, capture: Capture, beginRead: () => void): KvTable {
  const { get, assign, pairsAfter } = kvStatements(sql);
  const add = sql.prepare('insert into kv values (?, ?) on conflict do nothing');
  const replace = sql.prepare('update kv set value = ? where key = ? and value = ?');
  const removeOld = sql.prepare('delete from kv where key = ? and value = ?');
  const replaceOld = ({ key, old, new: now }: KeyChange) => {
    if (old === null) return add.run(key, now);
    return now === null ? removeOld.run(key, old) : replace.run(now, key, old);
  };
  return {
    get(key) {
      beginRead();
      return get(key);
    },
    assign(key, value) {
      capture.resume();
      assign(key, value);
    },
    tryChange(row) {
      const change = asKeyChange(row);
      if (change === null) return false;
      // The statement checks the old value, and the entry has both values. So there is nothing to capture.
      capture.pause();
      if (replaceOld(change).changes !== 1) return false;
      capture.count(keyChange(change.key, change.old, change.new));
      return true;
    },
    takeChanges: capture.take,
    pairsAfter,
  };
}
