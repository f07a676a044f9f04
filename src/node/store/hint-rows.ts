import type { DatabaseSync } from 'node:sqlite';
import type { HintRow, HintTable } from '../../replication/store/versions.ts';

export const hintSchema = `
  create table replab_hint (
    home text not null, key text not null, wall real not null, text text not null, primary key (home, key));
  create index replab_hint_age on replab_hint (home, wall, key)`;

/** `reading`: `Transaction.read`. */
export function hintRows(sql: DatabaseSync, reading: () => void): HintTable {
  const get = sql.prepare('select * from replab_hint where home = ? and key = ?');
  const set = sql.prepare('insert or replace into replab_hint values (?, ?, ?, ?)');
  const remove = sql.prepare('delete from replab_hint where home = ? and key = ?');
  const oldest = sql.prepare('select * from replab_hint where home = ? order by wall, key limit ?');
  const count = sql.prepare('select home, count(*) as hints from replab_hint group by home');
  return {
    get(home, key) {
      reading();
      return get.all(home, key).map(hintOf)[0] ?? null;
    },
    set: ({ home, key, wall, text }) => void set.run(home, key, wall, text),
    remove: (home, key) => void remove.run(home, key),
    oldest(home, limit) {
      reading();
      return oldest.all(home, limit).map(hintOf);
    },
    count() {
      reading();
      return Object.fromEntries(count.all().map(({ home, hints }) => [String(home), Number(hints)]));
    },
  };
}

function hintOf(row: unknown): HintRow {
  return { ...(row as HintRow) };
}
