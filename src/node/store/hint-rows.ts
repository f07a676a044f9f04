/**
 * The table of hints, for the leaderless mode. A hint is a write that this node keeps for a replica that has missed it.
 * `home` is that replica, `text` the key's versions as JSON, and `wall` the time of the last write, by which hints expire.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { HintRow, HintTable } from '../../replication/store/versions.ts';

export const hintSchema = `
  create table replab_hint (
    home text not null, key text not null, wall real not null, text text not null, primary key (home, key));
  create index replab_hint_age on replab_hint (home, wall, key)`;

/** `beginRead` is called before each read, so that the reads of one turn share a transaction. */
export function hintRows(sql: DatabaseSync, beginRead: () => void): HintTable {
  const get = sql.prepare('select * from replab_hint where home = ? and key = ?');
  const set = sql.prepare('insert or replace into replab_hint values (?, ?, ?, ?)');
  const remove = sql.prepare('delete from replab_hint where home = ? and key = ?');
  const oldest = sql.prepare('select * from replab_hint where home = ? order by wall, key limit ?');
  const count = sql.prepare('select home, count(*) as hints from replab_hint group by home');
  return {
    get(home, key) {
      beginRead();
      return get.all(home, key).map(hintOf)[0] ?? null;
    },
    set: ({ home, key, wall, text }) => void set.run(home, key, wall, text),
    remove: (home, key) => void remove.run(home, key),
    oldest(home, limit) {
      beginRead();
      return oldest.all(home, limit).map(hintOf);
    },
    count() {
      beginRead();
      return Object.fromEntries(count.all().map(({ home, hints }) => [String(home), Number(hints)]));
    },
  };
}

function hintOf(row: unknown): HintRow {
  return { ...(row as HintRow) };
}
