/**
 * Migrates from schema 3 (the release f0f1354) to schema 6 (56eacdda). Tables get the prefix `replab_`. Log entries get
 * a time (`wall`) and a list of idempotency keys (`writes`), which changes their hashes and sizes. The definitions of
 * tables are copied here, not imported, because they must stay those of schema 6.
 */
import type { DatabaseSync } from 'node:sqlite';
import { hash48 } from '../../../lib/hash.ts';
import { sealTexts, zeroChain } from '../../../replication/log/entry.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { MigrationStep } from './step.ts';

/** Schema 3 has no times. The time is part of an entry's hash, so all replicas must get the same one. */
const unknownWall = 0;

export const from3To6: MigrationStep = {
  from: 3,
  to: 6,
  *nodeFile(sql) {
    addPrefix(sql, ['owner', 'node', 'discarded']);
    sql.exec(`
      create table replab_promise (
        shard integer primary key, number integer not null, disk integer not null,
        voted_number integer not null, voted_disk integer not null);
      insert into replab_promise select shard, number, disk, 0, 0 from promise;
      drop table promise`);
    yield* rewriteDiscarded(sql);
  },
  *dataFile(sql) {
    addPrefix(sql, ['owner', 'head', 'epoch', 'dedupe']);
    sql.exec(`
      create table replab_log (
        idx integer primary key,
        number integer not null, disk integer not null, chain integer not null, total integer not null,
        wall integer not null, kind text not null, writes text, body text not null);
      create index replab_log_kind on replab_log (kind, idx) where kind <> 'rows';
      create table replab_version (
        key text primary key not null, hash integer not null, digest integer not null,
        live integer not null, text text not null);
      create index replab_version_hash on replab_version (hash, digest, live);
      create table replab_partition (
        id integer primary key, digest integer not null, rows integer not null, live integer not null, clock text);
      create table replab_hint (
        home text not null, key text not null, wall real not null, text text not null, primary key (home, key));
      create index replab_hint_age on replab_hint (home, wall, key)`);
    yield* moveLog(sql);
    sql.exec('drop table log');
  },
};

function addPrefix(sql: DatabaseSync, tables: readonly string[]): void {
  for (const table of tables) sql.exec(`alter table ${table} rename to replab_${table}`);
}

/** Rewrites the entries that a failover has cut off the log. They keep their hashes, because no log continues from them. */
function* rewriteDiscarded(sql: DatabaseSync): Iterable<void> {
  const next = sql.prepare(
    'select rowid, entry from replab_discarded where rowid > ? order by rowid limit 1',
  );
  const save = sql.prepare('update replab_discarded set entry = ? where rowid = ?');
  for (let row = next.get(0); row !== undefined; row = next.get(row['rowid']!)) {
    const { at, chain, client, seq, result, body } = JSON.parse(row['entry'] as string) as Record<
      string,
      unknown
    >;
    const writes = client === undefined ? undefined : [{ client, seq, result }];
    save.run(JSON.stringify({ at, chain, wall: unknownWall, writes, body }), row['rowid']!);
    yield;
  }
}

interface OldLogRow {
  readonly idx: number;
  readonly number: number;
  readonly disk: number;
  readonly chain: number;
  readonly kind: string;
  readonly client: string | null;
  readonly seq: number | null;
  readonly result: string | null;
  readonly body: string;
}

/**
 * Moves the entries to `replab_log`, with new hashes. Under schema 3 no log was trimmed, so all replicas begin at the
 * same entry. Each old row is deleted at once, so that the new rows use its pages, and the file does not double.
 */
function* moveLog(sql: DatabaseSync): Iterable<void> {
  const first = sql.prepare('select * from log order by idx limit 1');
  const remove = sql.prepare('delete from log where idx = ?');
  const add = sql.prepare('insert into replab_log values (?, ?, ?, ?, ?, ?, ?, ?, ?)');
  // A chain hash covers an entry and all before it. `oldChain` is that of schema 3, and `chain` that of schema 6.
  let oldChain = zeroChain;
  let chain = zeroChain;
  let total = 0;
  for (let found = first.get(); found !== undefined; found = first.get()) {
    const row = found as unknown as OldLogRow;
    const { idx, number, disk, kind, client, seq, result, body } = row;
    const at = { epoch: { number, disk }, index: idx };
    const writes =
      client === null ? null : `[{"client":${JSON.stringify(client)},"seq":${seq},"result":${result}}]`;
    const sealed = sealTexts(chain, { at, wall: unknownWall }, { body, writes });

    // A damaged entry must not get a hash that fits. It keeps the wrong one, which the node's audit reports.
    const oldHeading = `${formatPosition(at)}|${client === null ? '' : `${client}#${seq}`}|${result ?? ''}`;
    const isIntact = hash48(body, hash48(oldHeading, oldChain)) === row.chain;
    chain = isIntact ? sealed.chain : row.chain;
    oldChain = row.chain;

    total += sealed.bytes;
    remove.run(idx);
    add.run(idx, number, disk, chain, total, unknownWall, kind, writes, body);
    yield;
  }
}
