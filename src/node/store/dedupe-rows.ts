/**
 * Remembers the results of writes, so that a retry is not carried out twice. A write's idempotency key is its `client` and
 * its sequence number `seq`, and `idx` is its entry in the log. Only a client's newest 128 numbers count (`dedupeWindow`):
 * after seq 200, a retry of 73 is recognised, and one of 72 is not. That depends only on the applied entries, so replicas
 * agree.
 *
 * A row outside the window is deleted only when the entry that pushed it out is trimmed from the log. A trimmed entry is
 * never undone, so an undo, which moves the window back, always finds the rows that it needs.
 */
import type { DatabaseSync } from 'node:sqlite';
import { dedupeWindow } from '../../replication/requests/limits.ts';
import type { Result } from '../../replication/requests/request.ts';
import type { RememberedWrite } from '../../replication/store/snapshots.ts';
import type { DedupeTable } from '../../replication/store/store-medium.ts';

export const dedupeSchema = `
  create table replab_dedupe (
    client text not null, seq integer not null, idx integer not null, result text not null,
    primary key (client, seq, idx)) without rowid`;

interface Row {
  readonly idx: number;
  readonly result: string;
  /** The highest seq of the client. */
  readonly newest: number;
}

export function dedupeRows(sql: DatabaseSync): DedupeTable {
  const find = sql.prepare(`
    select idx, result, (select max(seq) from replab_dedupe where client = ?1) as newest
    from replab_dedupe where client = ?1 and seq = ?2 order by idx desc limit 1`);
  const add = sql.prepare('insert into replab_dedupe values (?, ?, ?, ?)');
  const remove = sql.prepare('delete from replab_dedupe where client = ? and seq = ? and idx = ?');
  // Only the clients of the trimmed entries can lose rows, so a step does not read the whole table.
  const trimmedClients = sql.prepare(`
    select item.value ->> 'client' as client, max(item.value ->> 'seq') as newest
    from replab_log, json_each(writes) as item where idx <= ? group by 1`);
  const trim = sql.prepare(
    `delete from replab_dedupe where client = ? and seq <= ? - ${dedupeWindow} and idx <= ?`,
  );
  return {
    find(client, seq) {
      const row = find.get(client, seq) as unknown as Row | undefined;
      if (row === undefined || seq <= row.newest - dedupeWindow) return null;
      return { index: row.idx, result: JSON.parse(row.result) as Result };
    },
    add({ at, writes = [] }) {
      for (const { client, seq, result } of writes) add.run(client, seq, at.index, JSON.stringify(result));
    },
    remove({ at, writes = [] }) {
      for (const { client, seq } of writes) remove.run(client, seq, at.index);
    },
    trim(base) {
      for (const { client, newest } of trimmedClients.all(base)) trim.run(client!, newest!, base);
    },
  };
}

/** Returns a function that inserts the rows of a snapshot into `table`. */
export function rememberedWriter(sql: DatabaseSync, table: string): (write: RememberedWrite) => void {
  const add = sql.prepare(`insert or replace into ${table} values (?, ?, ?, ?)`);
  return ({ client, seq, index, result }) => void add.run(client, seq, index, JSON.stringify(result));
}

/** For a snapshot: the window of each client as it was at the log index `base`. It skips the older rows without reading them. */
export function* readWritesUpTo(sql: DatabaseSync, base: number): Generator<RememberedWrite> {
  const nextClient = sql.prepare('select min(client) as client from replab_dedupe where client > ?');
  const window = sql.prepare(`
    select seq, idx, result from replab_dedupe where client = ?1 and idx <= ?2 and seq > (
      select seq - ${dedupeWindow} from replab_dedupe where client = ?1 and idx <= ?2 order by seq desc limit 1)`);

  let client: string | null = '';
  while (client !== null) {
    for (const { seq, idx, result } of window.all(client, base)) {
      yield {
        client,
        seq: seq as number,
        index: idx as number,
        result: JSON.parse(result as string) as Result,
      };
    }
    client = nextClient.get(client)!['client'] as string | null;
  }
}
