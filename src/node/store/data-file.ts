/**
 * Opens data.db, and assembles the parts that work on it. The file holds one shard: its keys, its log, the applied position,
 * and the digest (a hash of all data). One transaction changes them all, so a put and its log entry commit together.
 *
 * In WAL mode a commit is one append, and no sync unless durability is `full`. A killed process loses nothing, because the
 * kernel has all that it wrote; only a power failure can lose commits. The locking mode is normal (node.db's is exclusive),
 * so that `sqlite3` can read the file while the node runs.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { Durability } from '../../model/spec.ts';
import { logOf, type TurnLog } from '../../replication/store/log-core.ts';
import type { Epoch } from '../../replication/log/position.ts';
import { snapshotsOf } from '../../replication/store/snapshots-core.ts';
import type { Snapshots } from '../../replication/store/snapshots.ts';
import { storeStateOf } from '../../replication/store/state-core.ts';
import { versionsOf } from '../../replication/store/versions-core.ts';
import type { Versions } from '../../replication/store/versions.ts';
import type { State } from '../../replication/store/store.ts';
import type { Head, Medium, TurnState } from '../../replication/store/store-medium.ts';
import { captureOf, type Capture } from './capture.ts';
import { SqliteCopyTables } from './copy-tables.ts';
import { createSchema, withStoreErrors, openDatabase } from './database.ts';
import { dedupeRows, dedupeSchema } from './dedupe-rows.ts';
import { headSchema, headWriter, loadHead } from './head.ts';
import { kvRows, kvSchema } from './kv-rows.ts';
import { logRows, logSchema } from './log-rows.ts';
import { LogWriter } from './log-writer.ts';
import { pageSchema } from './pages/page-rows.ts';
import { PageTables } from './pages/page-tables.ts';
import { RowTables } from './sql/row-tables.ts';
import { changeTableSchema } from './sql/table-capture.ts';
import type { SqlSetting } from './sql/user-connection.ts';
import type { TableStore } from './table-store.ts';
import type { DiskState } from './disk.ts';
import { corruptStore } from './store-error.ts';
import { LimitedTables } from './time-limit/limited-tables.ts';
import { transactionOf, type Transaction } from './transaction.ts';
import { VersionRows, versionSchema } from './version-rows.ts';

export interface DataFile {
  readonly state: State;
  readonly log: TurnLog;
  readonly snapshots: Snapshots;
  readonly versions: Versions;
  readonly transaction: Transaction;
  /** Writes what waits in memory (entries, the applied position and the digests), and commits. */
  commit(): void;
  /** Replaces the state in memory with the state on disk. */
  reload(): void;
  checkpoint: TableStore['checkpoint'];
  /** Whether an SQL request may run long, and so must first be tried in a process that can be killed. */
  needsTrial: LimitedTables['needsTrial'];
  limitPages(pages: number | null): void;
  /** It starts at 0, and grows when another connection writes to the file. */
  fileVersion(): number;
  disableSyncs(): void;
  close(): void;
}

export interface DataFileOptions {
  readonly file: string;
  readonly pageFile: string;
  readonly setting: SqlSetting;
  readonly cluster: string;
  readonly durability: Durability;
  readonly turn: TurnState;
  readonly state: DiskState;
  /** node.db is new: then data.db must be empty. Otherwise data.db must exist. */
  readonly freshDisk: boolean;
  /** Saves in node.db the epoch of the log's last entry, before the log is cut. */
  readonly keepPromise: (epoch: Epoch) => void;
}

const busyTimeoutMs = 5000;

export function openDataFile(options: DataFileOptions): DataFile {
  const { file, cluster, durability, freshDisk } = options;
  const { sql, fresh } = openDatabase({ file, cluster, timeoutMs: busyTimeoutMs, setUp });
  try {
    return withStoreErrors(file, () => {
      if (fresh && !freshDisk) throw corruptStore(file, 'it is empty, but node.db is not');
      if (durability === 'full') sql.exec('pragma synchronous = full');
      if (fresh) sql.exec(`pragma page_size = ${options.setting.format.pageSize}`);
      sql.exec('pragma journal_mode = wal');
      if (fresh) createTables(sql, options);
      sql.exec(`pragma synchronous = ${durability}`);
      if (freshDisk && loadHead(sql, file).last.index > 0) {
        throw corruptStore(file, 'it has a log, but node.db is missing or empty');
      }
      return createDataFile(sql, options);
    });
  } catch (error) {
    sql.close();
    throw error;
  }
}

function createTables(sql: DatabaseSync, { cluster, setting }: DataFileOptions): void {
  const schemas = [kvSchema, dedupeSchema, logSchema, headSchema, versionSchema];
  if (setting.format.kind === 'wal') schemas.push(pageSchema);
  if (setting.format.kind === 'trigger') schemas.push(changeTableSchema);
  sql.exec('begin immediate');
  createSchema(sql, schemas.join(';'), cluster);
  sql.exec('commit');
}

function createDataFile(sql: DatabaseSync, options: DataFileOptions): DataFile {
  const { file, pageFile, setting, turn, state, keepPromise } = options;
  let current = loadHead(sql, file);
  const head = (): Head => current;
  const transaction = transactionOf(sql, turn, state);
  const capture = captureOf(head);
  const logWriter = new LogWriter(sql, 'replab_log');
  const versions = new VersionRows(sql, file, transaction.read);
  const parts = { file, sql, transaction, head };
  const pages = setting.format.kind === 'wal' ? new PageTables(parts, pageFile, setting) : null;
  const tables = pages ?? new RowTables(parts, setting);
  const copies = new SqliteCopyTables({ ...parts, capture, logWriter, tables, format: setting.format });
  const limited = new LimitedTables(tables, setting);

  // The rules of a store are in `replication/store/`, where the simulator shares them. This is their access to SQLite.
  const medium: Medium = {
    turn,
    head,
    write: transaction.write,
    atomically: savepointOf(sql, capture),
    logKind: setting.format.kind,
    kv: pages?.kv ?? kvRows(sql, capture, transaction.read),
    tables: limited,
    ...(pages !== null && { commitPages: () => pages.commitPages() }),
    log: logRows(sql, logWriter),
    dedupe: dedupeRows(sql),
    copies,
    versions,
    keepPromise,
  };

  const log = logOf(medium);
  const writeHead = headWriter(sql);
  const version = sql.prepare('pragma data_version');
  const readVersion = (): number => version.get()!['data_version'] as number;
  const firstVersion = readVersion();
  return {
    log,
    state: storeStateOf(medium, log),
    snapshots: snapshotsOf(medium, log),
    versions: versionsOf(medium),
    transaction,
    commit: () =>
      transaction.commit(() => {
        logWriter.flush();
        writeHead(current);
        versions.save();
      }),
    reload() {
      current = loadHead(sql, file);
      versions.reload();
      logWriter.discard();
      tables.forget();
      copies.reset();
      log.startTurn();
    },
    checkpoint: () => tables.checkpoint(),
    needsTrial: (text) => limited.needsTrial(text),
    limitPages: (count) => sql.exec(`pragma max_page_count = ${count ?? sqliteMaxPages}`),
    fileVersion: () => readVersion() - firstVersion,
    disableSyncs: () => sql.exec('pragma synchronous = off'),
    close() {
      copies.reset();
      tables.close();
      sql.close();
    },
  };
}

/**
 * Undoes `work` if it returns false, as when an entry with several rows does not apply. A client's write of keys needs no
 * savepoint, because it is checked before anything is written.
 */
function savepointOf(sql: DatabaseSync, capture: Capture): Medium['atomically'] {
  const set = sql.prepare('savepoint part');
  const rollback = sql.prepare('rollback to part');
  const release = sql.prepare('release part');
  return (work) => {
    const undoCapture = capture.mark();
    set.run();
    const done = work();
    if (!done) {
      rollback.run();
      undoCapture();
    }
    release.run();
    return done;
  };
}

/** The largest `max_page_count` that SQLite accepts. */
const sqliteMaxPages = 4294967294;

/**
 * - Foreign keys are off: a node that applies rows must not repeat their cascades, and SQLite cannot switch them inside a
 *   transaction.
 * - The cache has up to 8 MiB. With SQLite's 2 MB, the new pages of the log push out those of the keys.
 * - A checkpoint, which always syncs, comes every 16 MiB of WAL. Puts were a fifth to a third faster than with SQLite's 4
 *   MiB, and the longest turn took no longer.
 * - Unless durability is `full`, the file is created without syncs: a power failure may lose an empty store, as it may lose
 *   the last writes. A new store then takes four syncs instead of eleven (12 ms instead of 50 ms on a busy disk).
 */
const setUp = `
  pragma foreign_keys = 0;
  pragma cache_size = -8192;
  pragma temp_store = memory;
  pragma wal_autocheckpoint = 4000;
  pragma synchronous = off`;
