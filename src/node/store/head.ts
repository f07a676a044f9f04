/**
 * The *head* is the summary of a shard that the node keeps in memory: where its log begins and ends, how far it is applied,
 * its epochs, and the digest and number of its keys. If entries up to 100 are trimmed and 120 is the newest, `base` is at
 * 100 and `last` at 120. For both, `chain` is the hash of all entries so far, and `total` their size in bytes.
 *
 * In the tables, an epoch takes two columns: its `number`, and the `disk` of its leader.
 */
import type { DatabaseSync } from 'node:sqlite';
import { zeroChain } from '../../replication/log/entry.ts';
import {
  epochAt,
  sameEpoch,
  zeroPosition,
  type EpochStart,
  type Position,
} from '../../replication/log/position.ts';
import type { Head, Measure } from '../../replication/store/store-medium.ts';
import { corruptStore } from './store-error.ts';

export const headSchema = `
  create table replab_head (
    id integer primary key check (id = 1),
    applied integer not null, digest integer not null, keys integer not null,
    base integer not null, base_number integer not null, base_disk integer not null,
    base_chain integer not null, base_total integer not null);
  insert into replab_head values (1, 0, 0, 0, ${zeroPosition.index}, 0, 0, ${zeroChain}, 0);
  create table replab_epoch (first integer primary key, number integer not null, disk integer not null)`;

interface HeadRow {
  readonly applied: number;
  readonly digest: number;
  readonly keys: number;
  readonly base: number;
  readonly base_number: number;
  readonly base_disk: number;
  readonly base_chain: number;
  readonly base_total: number;
}

interface LastRow {
  readonly idx: number;
  readonly number: number;
  readonly disk: number;
  readonly chain: number;
  readonly total: number;
}

interface EpochRow {
  readonly first: number;
  readonly number: number;
  readonly disk: number;
}

/** Reads the head from data.db. A turn changes the head in memory, and `headWriter` writes it before the commit. */
export function loadHead(sql: DatabaseSync, file: string): Head {
  const row = sql.prepare('select * from replab_head').get() as HeadRow | undefined;
  if (row === undefined) throw corruptStore(file, 'its table "head" is empty');
  const { applied, digest, keys, base_chain: baseChain, base_total: baseTotal } = row;
  const base: Position = { epoch: { number: row.base_number, disk: row.base_disk }, index: row.base };

  const newest = sql
    .prepare('select idx, number, disk, chain, total from replab_log where idx > ? order by idx desc limit 1')
    .get(base.index) as LastRow | undefined;
  const last =
    newest === undefined ? base : { epoch: { number: newest.number, disk: newest.disk }, index: newest.idx };
  const lastChain = newest?.chain ?? baseChain;
  const lastTotal = newest?.total ?? baseTotal;

  const head = {
    base,
    baseChain,
    baseTotal,
    last,
    lastChain,
    lastTotal,
    epochs: loadEpochs(sql),
    applied,
    digest,
    keys,
  };
  checkHead(head, file);
  return head;
}

function loadEpochs(sql: DatabaseSync): readonly EpochStart[] {
  const rows = sql.prepare('select first, number, disk from replab_epoch order by first').all();
  return (rows as unknown as readonly EpochRow[]).map(({ first, number, disk }) => ({
    epoch: { number, disk },
    firstIndex: first,
  }));
}

function checkHead({ base, last, epochs, applied }: Head, file: string): void {
  const newest = epochs.at(-1)?.firstIndex ?? 0;
  if (newest > last.index || !sameEpoch(epochAt(epochs, last.index), last.epoch)) {
    throw corruptStore(file, 'its log does not end in its newest epoch');
  }
  if (applied > last.index || applied < base.index) {
    throw corruptStore(file, 'its applied position is not in its log');
  }
}

/** The function to call once before a commit. It leaves out the base, which is written when the log is trimmed. */
export function headWriter(sql: DatabaseSync): (head: Head) => void {
  const update = sql.prepare('update replab_head set applied = ?, digest = ?, keys = ?');
  return ({ applied, digest, keys }) => void update.run(applied, digest, keys);
}

export function saveBase(sql: DatabaseSync, { epoch, index }: Position, { chain, total }: Measure): void {
  sql
    .prepare(
      'update replab_head set base = ?, base_number = ?, base_disk = ?, base_chain = ?, base_total = ?',
    )
    .run(index, epoch.number, epoch.disk, chain, total);
}

export function saveEpoch(sql: DatabaseSync, { epoch, firstIndex }: EpochStart): void {
  sql.prepare('insert into replab_epoch values (?, ?, ?)').run(firstIndex, epoch.number, epoch.disk);
}

/** Writes the base and the epochs of a snapshot. */
export function replaceHistory(sql: DatabaseSync, { base, baseChain, baseTotal, epochs }: Head): void {
  saveBase(sql, base, { chain: baseChain, total: baseTotal });
  sql.exec('delete from replab_epoch');
  for (const start of epochs) saveEpoch(sql, start);
}
