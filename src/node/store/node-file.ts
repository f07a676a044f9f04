/**
 * node.db holds the id and the boot count of a disk. For each shard it also has the *promise* (the highest epoch that the
 * node has accepted, as Raft's current term), its vote, and the entries that a failover has cut off its log.
 *
 * `synchronous=FULL` always, because a promise must survive a power failure. In WAL mode a promise costs one sync instead of
 * the four of a rollback journal; promotions and elections wait for it. With `locking_mode=EXCLUSIVE` the kernel's lock
 * protects all files of the disk until the process ends, however it ends: a second process is refused, and no stale lock
 * remains.
 */
import { DatabaseSync } from 'node:sqlite';
import type { DiscardedEntry } from '../../replication/log/discarded.ts';
import { diskName, type DiskId } from '../../replication/node-id.ts';
import {
  localEpochsOf,
  noEpochs,
  type KeptEpochs,
  type LocalEpochs,
} from '../../replication/store/local-core.ts';
import type { Epoch } from '../../replication/log/position.ts';
import type { Local } from '../../replication/store/store.ts';
import type { TurnState } from '../../replication/store/store-medium.ts';
import { createSchema, withStoreErrors, hasSchema, openDatabase } from './database.ts';
import { corruptStore, foreignStore } from './store-error.ts';
import type { DiskState } from './disk.ts';
import { throwDiskFull, transactionOf, type Transaction } from './transaction.ts';

/** A new file is created without syncs; `finishOpening` then makes all of it durable at once. */
const setUp = `
  pragma locking_mode = exclusive;
  pragma synchronous = off;
  pragma journal_mode = wal;
  pragma synchronous = full;
  begin immediate`;

const schema = `
  create table replab_node (
    id integer primary key check (id = 1),
    disk integer not null, boot integer not null, shards integer not null);
  create table replab_promise (
    shard integer primary key, number integer not null, disk integer not null,
    voted_number integer not null, voted_disk integer not null);
  create table replab_discarded (
    shard integer not null,
    number integer not null, disk integer not null, idx integer not null, chain integer not null,
    entry text not null, primary key (shard, number, disk, idx, chain))`;

interface PromiseRow {
  readonly shard: number;
  readonly number: number;
  readonly disk: number;
  readonly voted_number: number;
  readonly voted_disk: number;
}

interface NodeRow {
  readonly disk: number;
  readonly boot: number;
  readonly shards: number;
}

/** node.db is locked, and the transaction that opens it is not committed yet. */
export interface LockedNodeFile {
  readonly fresh: boolean;
  /** Adds the row of a new disk, counts the boot and commits. Throws when the file belongs to another disk. */
  finishOpening(disk: DiskId, boot: BootCount): OpenNodeFile;
  close(): void;
}

/** `keep`: a store that recovers opens its files again within the same boot. */
export type BootCount = 'count' | 'keep';

export interface OpenNodeFile {
  /** The promise and the discarded entries of a shard. */
  local(shard: number): Local;
  /** It belongs to the shard whose turn is open. One is enough, since the turns of a process never overlap. */
  readonly transaction: Transaction;
  /** The epoch of a log's last entry counts as promised. Call this before the log is cut, or that promise is lost. */
  keepPromise(shard: number, epoch: Epoch): void;
  reload(): void;
  /** Only for a disk that will not be opened again. */
  disableSyncs(): void;
  close(): void;
}

export interface NodeFileOptions {
  readonly file: string;
  readonly cluster: string;
  readonly shards: number;
  /** `open` while any shard has an open turn. */
  readonly turn: Pick<TurnState, 'open'>;
  readonly state: DiskState;
  /** The epoch of the last entry in a shard's log. */
  lastEpoch(shard: number): Epoch;
}

export function lockNodeFile(options: NodeFileOptions): LockedNodeFile {
  const { file, cluster, shards, state } = options;
  const { sql, fresh } = openDatabase({ file, cluster, timeoutMs: 0, setUp });
  return {
    fresh,
    finishOpening: (disk, boot) =>
      withStoreErrors(file, () => {
        if (fresh) createTables(sql, disk, options);
        const found = readNode(sql, file);
        if (found.disk !== disk) {
          throw foreignStore(file, `belongs to disk ${diskName(found.disk)}, not to ${diskName(disk)}`);
        }
        if (found.shards !== shards) {
          throw foreignStore(file, `has ${found.shards} shards, not ${shards}`);
        }
        if (boot === 'count' && state.isFull()) throwDiskFull(sql);
        if (boot === 'count') sql.exec('update replab_node set boot = boot + 1');
        sql.exec('commit');
        // SQLite deletes a WAL beside an empty database file. So the file itself must get its pages now.
        if (fresh) sql.exec('pragma wal_checkpoint(full)');
        return openNode(sql, options);
      }),
    close: () => sql.close(),
  };
}

/**
 * Gives a new id to a copy of a disk, or to a disk that lost its last writes. The store refuses a disk with another id than
 * it expects, so a copy is never taken for the original. Its promises stay, and its boots count from 1 again. A file without
 * tables, whose creation was interrupted, has no id and gets none.
 */
export function renameDisk(file: string, disk: DiskId): void {
  withStoreErrors(file, () => {
    using sql = new DatabaseSync(file);
    sql.exec('pragma synchronous = full');
    if (!hasSchema(sql)) return;
    sql.prepare('update replab_node set disk = ?, boot = 0').run(disk);
  });
}

function createTables(sql: DatabaseSync, disk: DiskId, { cluster, shards }: NodeFileOptions): void {
  createSchema(sql, schema, cluster);
  sql.prepare('insert into replab_node values (1, ?, 0, ?)').run(disk, shards);
}

function readNode(sql: DatabaseSync, file: string): NodeRow {
  const row = sql.prepare('select * from replab_node').get() as NodeRow | undefined;
  if (row === undefined) throw corruptStore(file, 'its table "replab_node" is empty');
  return row;
}

function readEpochs(sql: DatabaseSync, shards: number): KeptEpochs[] {
  const rows = sql.prepare('select * from replab_promise').all() as unknown as readonly PromiseRow[];
  return Array.from({ length: shards }, (_, shard) => {
    const row = rows.find((candidate) => candidate.shard === shard);
    if (row === undefined) return noEpochs;
    const { number, disk, voted_number: votedNumber, voted_disk: votedDisk } = row;
    return { promised: { number, disk }, voted: { number: votedNumber, disk: votedDisk } };
  });
}

function openNode(
  sql: DatabaseSync,
  { file, shards, turn, state, lastEpoch }: NodeFileOptions,
): OpenNodeFile {
  const transaction = transactionOf(sql, turn, state);
  const saveEpochs = sql.prepare('insert or replace into replab_promise values (?, ?, ?, ?, ?)');
  // An entry that is discarded again replaces its row only if it says whether the write was acknowledged.
  const addDiscarded = sql.prepare(`
    insert into replab_discarded values (?, ?, ?, ?, ?, ?)
    on conflict do update set entry = excluded.entry where excluded.entry ->> 'acknowledged' is not null`);
  let row = readNode(sql, file);
  let storedEpochs = readEpochs(sql, shards);

  const epochs = storedEpochs.map((_, shard) =>
    localEpochsOf({
      lastEpoch: () => lastEpoch(shard),
      read: () => storedEpochs[shard]!,
      write(next) {
        const { promised, voted } = next;
        transaction.write();
        saveEpochs.run(shard, promised.number, promised.disk, voted.number, voted.disk);
        storedEpochs[shard] = next;
      },
    }),
  );
  const localOf = ({ promised, voted, promise, vote }: LocalEpochs, shard: number): Local => ({
    get: () => ({ disk: row.disk, boot: row.boot, promised: promised(), voted: voted() }),
    isFull: () => state.isFull(),
    promise,
    vote,
    discard(entries) {
      for (const entry of entries) {
        const { epoch, index } = entry.at;
        transaction.write();
        addDiscarded.run(shard, epoch.number, epoch.disk, index, entry.chain, JSON.stringify(entry));
      }
    },
    discarded: () => readDiscardedRows(sql, shard),
  });
  const locals = epochs.map(localOf);
  return {
    transaction,
    keepPromise: (shard, epoch) => epochs[shard]!.keepPromise(epoch),
    reload() {
      row = readNode(sql, file);
      storedEpochs = readEpochs(sql, shards);
    },
    disableSyncs: () => sql.exec('pragma synchronous = off'),
    local: (shard) => locals[shard]!,
    close: () => sql.close(),
  };
}

export function readDiscardedRows(sql: DatabaseSync, shard: number): readonly DiscardedEntry[] {
  const rows = sql
    .prepare('select entry from replab_discarded where shard = ? order by number, disk, idx, chain')
    .all(shard);
  return (rows as unknown as readonly { entry: string }[]).map(
    ({ entry }) => JSON.parse(entry) as DiscardedEntry,
  );
}
