import { DatabaseSync } from 'node:sqlite';
import { addHash, type Hash48 } from '../../lib/hash.ts';
import { sealTexts, type IdentifiedWrite } from '../../replication/log/entry.ts';
import type { LogFormat } from '../../replication/log/log-kinds.ts';
import { itemHash } from '../../replication/sql/tables.ts';
import { pairHash } from '../../replication/store/rows.ts';
import { emptyPartition, hashesOfRow, partitionOfHash } from '../../replication/store/versions-core.ts';
import { loadHead } from './head.ts';
import { readItems } from './table-store.ts';
import {
  replayVersionRecords,
  withHashes,
  type PendingRow,
  type PendingVersions,
} from './version-records.ts';
import { loadPartitions, versionOf } from './version-tables.ts';
import type { LogRow } from './log-rows.ts';

/**
 * Checks that a data.db has exactly what its node wrote: compares the rows with the digest, the log with its chain
 * hashes, the results of identified writes with the log, and the versions with their partitions. Returns the first
 * difference, or null. The audit reads a snapshot through its own connection, so turns go on meanwhile. It yields after
 * every few rows, and the caller may stop it there.
 */
export function* auditData(file: string, format: LogFormat): Generator<void, string | null> {
  const sql = new DatabaseSync(file, { readOnly: true, timeout: 1000 });
  try {
    sql.exec('begin');
    const differs =
      (yield* auditRows(sql, file, format)) ??
      (yield* auditLog(sql, file)) ??
      (yield* auditVersions(sql, file));
    return differs === null ? null : `${file} was changed by another program, or is damaged: ${differs}.`;
  } finally {
    sql.close();
  }
}

/** The number of rows between two yields. */
const rowsPerStep = 64;

function* auditRows(sql: DatabaseSync, file: string, format: LogFormat): Generator<void, string | null> {
  const { digest, keys } = loadHead(sql, file);
  let [sum, count]: [Hash48, number] = [0, 0];
  const rows = sql.prepare('select key, value from kv').iterate();
  for (const { key, value } of rows as Iterable<unknown> as Iterable<{ key: string; value: string }>) {
    sum = addHash(sum, pairHash(key, value));
    count += 1;
    if (count % rowsPerStep === 0) yield;
  }
  let items = 0;
  for (const item of readItems(sql, format)) {
    sum = addHash(sum, itemHash(item));
    if ('keys' in item) count += item.keys;
    items += 1;
    if (items % rowsPerStep === 0) yield;
  }
  if (count !== keys) return `it holds ${count} keys, and its node wrote ${keys}`;
  return sum === digest ? null : `${items > 0 ? 'a table, ' : ''}a key or a value is not what its node wrote`;
}

/** Each identified write that is applied must have its row in `dedupe`, and `dedupe` must have no other rows. */
function* auditLog(sql: DatabaseSync, file: string): Generator<void, string | null> {
  const { base, baseChain, baseTotal, applied } = loadHead(sql, file);
  const kept = sql.prepare('select result from replab_dedupe where client = ? and seq = ? and idx = ?');
  let [index, chain, total, identified] = [base.index, baseChain, baseTotal, 0];
  const rows = sql
    .prepare(
      'select idx, number, disk, chain, total, wall, writes, body from replab_log where idx > ? order by idx',
    )
    .iterate(base.index);
  for (const row of rows as Iterable<unknown> as Iterable<LogRow & { readonly total: number }>) {
    index += 1;
    if (row.idx !== index) return `entry ${index} of its log is missing`;
    const { number, disk, wall, writes, body } = row;
    const sealed = sealTexts(chain, { at: { epoch: { number, disk }, index }, wall }, { body, writes });
    if (sealed.chain !== row.chain || total + sealed.bytes !== row.total)
      return `entry ${index} of its log is not what its node wrote`;
    if (writes !== null && index <= applied) {
      for (const { client, seq, result } of JSON.parse(writes) as readonly IdentifiedWrite[]) {
        identified += 1;
        if (kept.get(client, seq, index)?.['result'] !== JSON.stringify(result))
          return `${dedupeMismatch} entry ${index}`;
      }
    }
    ({ chain, total } = row);
    if (index % rowsPerStep === 0) yield;
  }
  const all = sql.prepare('select count(*) as count from replab_dedupe where idx > ?').get(base.index);
  return all?.['count'] === identified ? null : `${dedupeMismatch} its log`;
}

const dedupeMismatch = 'its record of identified writes does not match';

function* auditVersions(sql: DatabaseSync, file: string): Generator<void, string | null> {
  const found = new Map<number, { digest: Hash48; rows: number; live: number }>();
  const add = ({ hash, digest, live }: PendingRow): void => {
    const id = partitionOfHash(hash);
    const partition = found.get(id) ?? { digest: 0, rows: 0, live: 0 };
    found.set(id, partition);
    partition.digest = addHash(partition.digest, digest);
    partition.rows += 1;
    partition.live += live ? 1 : 0;
  };
  const pending: PendingVersions = new Map();
  for (const _ of replayVersionRecords(sql, file, pending)) yield;
  let count = 0;
  const rows = sql.prepare('select * from replab_version').iterate();
  for (const row of rows) {
    const version = versionOf(row);
    const { hash, digest } = hashesOfRow(version);
    if (hash !== row['hash'] || digest !== row['digest']) return versionsMismatch(partitionOfHash(hash));
    if (pending.get(partitionOfHash(hash))?.rows.has(version.key) !== true)
      add(withHashes(version, { hash, digest }));
    count += 1;
    if (count % rowsPerStep === 0) yield;
  }
  const written = loadPartitions(sql);
  for (const [id, part] of pending) {
    written.set(id, part.partition);
    for (const row of part.rows.values()) add(row);
  }
  const differs = [...found.keys(), ...written.keys()].find((id) =>
    (['digest', 'rows', 'live'] as const).some(
      (fact) => (found.get(id) ?? emptyPartition)[fact] !== (written.get(id) ?? emptyPartition)[fact],
    ),
  );
  return differs === undefined ? null : versionsMismatch(differs);
}

function versionsMismatch(partition: number): string {
  return `the versions of partition ${partition} are not what its node wrote`;
}
