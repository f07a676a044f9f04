/**
 * The store of one shard, and its transactions. A node works in *turns*: it calls `begin`, lets the replica handle a batch
 * of inputs, and calls `commit`, which returns the new log entries. If the turn fails, as on a full disk, the node calls
 * `rollback` and `recover`, which opens the files again. That discards all statements and caches, and counts no boot.
 */
import { assert } from '../../lib/assert.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { Entry } from '../../replication/log/entry.ts';
import type { Snapshots } from '../../replication/store/snapshots.ts';
import type { SqlText } from '../../replication/sql/tables.ts';
import type { Checkpoint, HostStore, Local, Log, State } from '../../replication/store/store.ts';
import type { TurnState } from '../../replication/store/store-medium.ts';
import type { Versions } from '../../replication/store/versions.ts';
import { auditData } from './audit.ts';
import type { DataFile } from './data-file.ts';
import { DiskFiles, type DiskOptions } from './disk.ts';

export interface SqliteStore extends HostStore {
  /** Limits data.db to this many pages, or to the space on the disk if null. The limit stays after `recover`. */
  limitPages(pages: number | null): void;
  /** This number grows when another connection writes to data.db, also across `recover`. Null while the file is closed. */
  fileVersion(): number | null;
  /** Runs `auditData` on the file of this store. */
  audit(): Generator<void, string | null>;
}

/**
 * Opens the disk in `options.dir`, counts a boot, and returns a store for each shard. The stores share node.db, and the
 * last one that closes also closes node.db. So turns of two stores must not overlap. Throws a `StoreError` when the
 * disk cannot be opened.
 */
export function openDisk(options: DiskOptions): readonly SqliteStore[] {
  const files = new DiskFiles(options);
  return files.turns.map((_, shard) => new ShardStore(files, shard));
}

/** Do not keep `local`, `log` and the other parts across a call of `recover`, which may open the files again. */
class ShardStore implements SqliteStore {
  readonly #files: DiskFiles;
  readonly #shard: number;
  readonly #turn: TurnState;
  /** A turn has failed since the files were opened, so recovery must open them again. */
  #failed = false;
  /** The state in memory may differ from the state on disk. */
  #stale = false;
  #pageLimit: number | null = null;
  /** The sum of the last `fileVersion` of each earlier connection, because a new connection starts at 0. */
  #earlierVersions = 0;

  constructor(files: DiskFiles, shard: number) {
    this.#files = files;
    this.#shard = shard;
    this.#turn = files.turns[shard]!;
  }

  get local(): Local {
    assert(this.#data !== null, 'a store is used while it is open');
    return this.#files.node.local(this.#shard);
  }

  get log(): Log {
    return this.#openData.log;
  }

  get state(): State {
    return this.#openData.state;
  }

  get snapshots(): Snapshots {
    return this.#openData.snapshots;
  }

  get versions(): Versions {
    return this.#openData.versions;
  }

  begin(): void {
    assert(
      !this.#turn.open && !this.#stale,
      'a turn begins after the one before has ended or was recovered from',
    );
    const { log } = this.#openData;
    // The getter throws while node.db is closed. A turn may need it at any time.
    void this.#files.node;
    log.startTurn();
    this.#turn.open = true;
  }

  commit(): readonly Entry[] {
    assert(this.#turn.open, 'a turn is committed once');
    // Rows without an entry would make the state differ from the log.
    assert(this.#turn.unlogged === 0, 'what a turn wrote is in the log');
    this.#endTurn();
    // Both stay set if the commit throws.
    this.#failed = this.#stale = true;
    const entries = commitTurn(this.#files, this.#openData);
    this.#failed = this.#stale = false;
    return entries;
  }

  rollback(): void {
    if (!this.#turn.open) return;
    this.#endTurn();
    this.#failed = true;
    this.#stale = !tryRollback(this.#files, this.#data);
  }

  recover(): void {
    this.#endTurn();
    if (this.#failed) {
      // A new connection counts the writes of other programs from 0, so save the old count. If that cannot be read,
      // assume one write. A write between the close and a successful reopening goes unnoticed. But assuming one at each
      // recovery would restart the audit (`audit.ts`) at each failed turn, so on a full disk it would never finish.
      this.#earlierVersions += tryOr(() => this.#data?.fileVersion(), null) ?? 1;
      this.#files.closeToRecover(this.#shard);
    }
    this.#files.open(this.#shard);
    if (this.#pageLimit !== null) this.#openData.limitPages(this.#pageLimit);
    this.#files.node.reload();
    this.#openData.reload();
    this.#failed = this.#stale = false;
  }

  checkpoint(): Checkpoint {
    const data = this.#data;
    if (data === null || this.#stale) throw new Error('the store has not recovered from a failed turn');
    return { at: data.state.applied(), ...data.checkpoint() };
  }

  /** An SQL request that may run long is first tried in another process, which cannot see the writes of an open turn. */
  prefersNewTurn(text: SqlText): boolean {
    const data = this.#openData;
    return data.transaction.begun && data.needsTrial(text);
  }

  close(): void {
    this.#endTurn();
    this.#files.close(this.#shard);
  }

  /** Closes without a sync, for a disk that will not be opened again. */
  abandon(): void {
    this.#files.disableSyncs();
    this.close();
  }

  limitPages(pages: number | null): void {
    this.#pageLimit = pages;
    this.#data?.limitPages(pages);
  }

  fileVersion(): number | null {
    const data = this.#data;
    return data === null ? null : this.#earlierVersions + data.fileVersion();
  }

  audit(): Generator<void, string | null> {
    return auditData(this.#files.pathOf(this.#shard), this.#files.setting.format);
  }

  get #data(): DataFile | null {
    return this.#files.data(this.#shard);
  }

  get #openData(): DataFile {
    const data = this.#data;
    assert(data !== null, 'a store is used while it is open');
    return data;
  }

  #endTurn(): void {
    this.#turn.open = false;
    this.#turn.unlogged = 0;
  }
}

/**
 * Commits node.db first, which has the promised epoch. So a crash may leave a promise without the writes of its turn, but
 * never those writes without the promise.
 */
function commitTurn({ node, state }: DiskFiles, data: DataFile): readonly Entry[] {
  const entries = data.log.fresh();
  const wrote = node.transaction.begun || data.transaction.begun;
  node.transaction.commit();
  data.commit();
  if (wrote) state.committed();
  data.log.startTurn();
  return entries;
}

/** Never throws. Returns false when the state in memory may differ from the state on disk. */
function tryRollback(files: DiskFiles, data: DataFile | null): boolean {
  try {
    files.node.transaction.rollback();
    data?.transaction.rollback();
    files.node.reload();
    data?.reload();
    return data !== null;
  } catch {
    return false;
  }
}
