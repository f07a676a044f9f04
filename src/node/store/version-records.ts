/**
 * The format of the journal in which a leaderless node commits its keys before they reach the tables, and its replay. Each
 * transaction is one JSON record. This one says that partition 3 has moved to the tables, and that "cart" was written to
 * partition 7:
 *
 *     [[3], [[7, digest, rows, live, clock, [["cart", true, text]]]]]
 *
 * The replay yields the *pending* changes: those that the tables still lack.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { Hash48 } from '../../lib/hash.ts';
import type { RowHashes } from '../../replication/store/store-medium.ts';
import { hashesOfRow } from '../../replication/store/versions-core.ts';
import type { VersionPartition, VersionRow } from '../../replication/store/versions.ts';
import { corruptStore } from './store-error.ts';

export const versionJournalSchema =
  'create table replab_version_journal (id integer primary key, changes text not null)';

export interface PendingRow extends VersionRow, RowHashes {
  /** The digest of the key's older row in the table, or 0 without one. Null: it was not read yet. */
  storedDigest: Hash48 | null;
}

/** The changes of one partition that are in the journal, and not yet in the tables. */
export interface PendingPartition {
  /** The oldest record that has some of them. */
  readonly since: number;
  partition: VersionPartition;
  readonly rows: Map<string, PendingRow>;
}

/** By partition, the oldest first. */
export type PendingVersions = Map<number, PendingPartition>;

/** `live` is false for a deleted key, and `text` has the key's versions. */
export type RecordedRow = readonly [key: string, live: boolean, text: string];

/** Earlier records no longer count for the `moved` partitions. `changed` has the new totals of a partition, and its new rows. */
export type VersionRecord = readonly [
  moved: readonly number[],
  changed: readonly (readonly [
    id: number,
    digest: number,
    rows: number,
    live: number,
    clock: string | null,
    written: readonly RecordedRow[],
  ])[],
];

/** Fills `pending`, and yields the id of each record. `schema` is the name of `file` in the connection. */
export function* replayVersionRecords(
  sql: DatabaseSync,
  file: string,
  pending: PendingVersions,
  schema = 'main',
): Generator<number> {
  const records = sql.prepare(`select id, changes from ${schema}.replab_version_journal order by id`);
  for (const { id, changes } of records.iterate()) {
    try {
      replayRecord(pending, Number(id), JSON.parse(String(changes)) as VersionRecord);
    } catch {
      throw corruptStore(file, 'its journal of versions cannot be read');
    }
    yield Number(id);
  }
}

function replayRecord(pending: PendingVersions, since: number, [moved, changed]: VersionRecord): void {
  for (const id of moved) pending.delete(id);
  for (const [id, digest, rows, live, clock, written] of changed) {
    const part = notePending(pending, id, { digest, rows, live, clock }, since);
    for (const [key, isLive, text] of written) {
      const row = { key, text, live: isLive };
      part.rows.set(key, withHashes(row, hashesOfRow(row)));
    }
  }
}

/** Sets the totals of a partition. `since`, the id of the record, counts only for its first pending change. */
export function notePending(
  pending: PendingVersions,
  id: number,
  partition: VersionPartition,
  since: number,
): PendingPartition {
  const part = pending.get(id) ?? { since, partition, rows: new Map() };
  part.partition = partition;
  pending.set(id, part);
  return part;
}

export function withHashes(
  { key, text, live }: VersionRow,
  { hash, digest }: RowHashes,
  storedDigest: Hash48 | null = null,
): PendingRow {
  return { key, text, live, hash, digest, storedDigest };
}
