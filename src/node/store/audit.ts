/**
 * Checks that a data.db holds exactly what its node wrote. The node updates its digest as it writes, so the digest misses
 * damage and the writes of other programs. If a user changes a value with `sqlite3`, the audit's sum over the rows differs
 * from the stored digest, and it reports "a key or a value is not what its node wrote".
 *
 * The audit does not replay the log. So it misses a row and a digest that were changed to match each other. Nor does it
 * check node.db, or the config entry and the retry records from before the start of the log. It takes 0.7 s of processor
 * time for 100,000 keys and as many entries, and 9 s for a million.
 */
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
 * Returns the first difference, or null. The audit reads a snapshot through its own connection, so the node can go on
 * writing. It yields after every few rows, and the caller may stop it there.
 */
export function* auditData(file: string, format: LogFormat): Generator<void, string | null> {
  using sql = new DatabaseSync(file, { readOnly: true, timeout: 1000 });
  sql.exec('begin');
  const differs =
    (yield* auditRows(sql, file, format)) ??
    (yield* auditLog(sql, file)) ??
    (yield* auditVersions(sql, file));
  return differs === null ? null : `${file} was changed by another program, or is damaged: ${differs}.`;
}

/** The number of rows between two yields. */
const rowsPerStep = 64;

/** The hashes of the keys and of the users' tables must add up to the digest. */
function* auditRows(sql: DatabaseSync, file: string, format: LogFormat): Generator<void, string | null> {
  const { digest, keys } = loadHead(sql, file);
  let sum: Hash48 = 0;
  let count = 0;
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

/**
 * Each entry must have the right chain hash, which covers all entries before it, and the right size. `replab_dedupe` must
 * have a row for each applied write that has an idempotency key (an *identified* write), and no other rows.
 */
function* auditLog(sql: DatabaseSync, file: string): Generator<void, string | null> {
  const { base, baseChain, baseTotal, applied } = loadHead(sql, file);
  const findResult = sql.prepare('select result from replab_dedupe where client = ? and seq = ? and idx = ?');
  let index = base.index;
  let chain = baseChain;
  let total = baseTotal;
  let identified = 0;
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
        if (findResult.get(client, seq, index)?.['result'] !== JSON.stringify(result))
          return `${dedupeMismatch} entry ${index}`;
      }
    }
    ({ chain, total } = row);
    if (index % rowsPerStep === 0) yield;
  }

  const stored = sql.prepare('select count(*) as count from replab_dedupe where idx > ?').get(base.index);
  return stored?.['count'] === identified ? null : `${dedupeMismatch} its log`;
}

const dedupeMismatch = 'its record of identified writes does not match';

/** Leaderless mode: the rows of each partition must add up to its stored digest and counts. */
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

  // The journal has the newest rows, which replace those of the table.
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

  const expected = loadPartitions(sql);
  for (const [id, part] of pending) {
    expected.set(id, part.partition);
    for (const row of part.rows.values()) add(row);
  }

  for (const id of [...found.keys(), ...expected.keys()]) {
    const actual = found.get(id) ?? emptyPartition;
    const { digest, rows: rowCount, live } = expected.get(id) ?? emptyPartition;
    if (actual.digest !== digest || actual.rows !== rowCount || actual.live !== live)
      return versionsMismatch(id);
  }
  return null;
}

function versionsMismatch(partition: number): string {
  return `the versions of partition ${partition} are not what its node wrote`;
}
