/**
 * Opens and closes the files of a node's disk. With two shards these are node.db, data.db and data-1.db. Each data file has
 * the keys and the log of one shard. The shards share only node.db, which has the disk's identity and is its lock.
 *
 * A *turn* is one batch of a replica's inputs, in one transaction. The turns of the shards never overlap, because each
 * begins and ends within one call of the same process.
 */
import { mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Durability } from '../../model/spec.ts';
import { defaultLogFormat } from '../../replication/log/log-kinds.ts';
import { nodeOfDisk, type DiskId } from '../../replication/node-id.ts';
import { zeroEpoch } from '../../replication/log/position.ts';
import { newTurn, type TurnState } from '../../replication/store/store-medium.ts';
import { openDataFile, type DataFile } from './data-file.ts';
import { withStoreErrors } from './database.ts';
import { dataFileName, nodeFileName, pageFileName } from './disk-names.ts';
import type { SqlSetting } from './sql/user-connection.ts';
import { corruptStore } from './store-error.ts';
import { lockNodeFile, type BootCount, type LockedNodeFile, type OpenNodeFile } from './node-file.ts';

export interface DiskOptions {
  /** Created when missing; only its owner can read it. */
  readonly dir: string;
  /** Any text that identifies the cluster. A disk of another cluster is refused. */
  readonly cluster: string;
  readonly disk: DiskId;
  /** The number of shards. It cannot change during the life of the disk. */
  readonly shards: number;
  /** `normal`: a killed process loses nothing. `full`: a power failure loses nothing either. */
  readonly durability: Durability;
  /** Without it the disk has a logical log, and SQL reads the clock of the machine. */
  readonly setting?: SqlSetting;
  /** Without it the disk has no faults. */
  readonly state?: DiskState;
}

/** The simulated faults of a disk. The store calls these functions when it uses the disk. */
export interface DiskState {
  /**
   * Called before the first write of a turn, and before a boot is counted. If true, SQLite reports a full disk. A replica
   * can also ask before it writes, to leave the write out. A disk that is really full does not show here; it fails the turn.
   */
  isFull(): boolean;
  /** Called after the commit of a turn that wrote. A slow disk returns late. */
  committed(): void;
}

export const soundDisk: DiskState = { isFull: () => false, committed: () => undefined };

export class DiskFiles {
  /** The turn of each shard. At most one is open at a time. */
  readonly turns: readonly TurnState[];
  readonly state: DiskState;
  readonly setting: SqlSetting;
  readonly #options: DiskOptions;
  readonly #data: (DataFile | null)[];
  #node: OpenNodeFile | null = null;

  /** Opens all files and counts a boot. Throws a `StoreError` when a file cannot be opened. */
  constructor(options: DiskOptions) {
    const shards = Array.from({ length: options.shards }, (_, shard) => shard);
    this.#options = options;
    this.state = options.state ?? soundDisk;
    this.setting = options.setting ?? {
      format: defaultLogFormat,
      node: nodeOfDisk(options.disk),
      wall: Date.now,
    };
    this.turns = shards.map(newTurn);
    this.#data = shards.map(() => null);
    withStoreErrors(options.dir, () => mkdirSync(options.dir, { recursive: true, mode: 0o700 }));
    this.#openFiles(shards, 'count');
  }

  /** Throws if a shard's recovery has failed halfway and left node.db closed. The caller's shard then recovers too. */
  get node(): OpenNodeFile {
    if (this.#node === null) throw new Error('node.db could not be opened again');
    return this.#node;
  }

  pathOf(shard: number): string {
    return join(this.#options.dir, dataFileName(shard));
  }

  /** Null while the shard's file is closed. */
  data(shard: number): DataFile | null {
    return this.#data[shard] ?? null;
  }

  /** Opens node.db and the shard's data.db if they are closed. It does not count a boot. */
  open(shard: number): void {
    this.#openFiles([shard], 'keep');
  }

  /** Closes the files of a shard that recovers: also node.db, because the failed turn may have written to it. */
  closeToRecover(shard: number): void {
    this.#closeData(shard);
    this.#closeNode();
  }

  /** Closes the file of a shard, and node.db with the last one. */
  close(shard: number): void {
    this.#closeData(shard);
    if (this.#data.every((data) => data === null)) this.#closeNode();
  }

  /** Stops all fsyncs, even those when the files are closed. */
  disableSyncs(): void {
    this.#node?.disableSyncs();
    for (const data of this.#data) data?.disableSyncs();
  }

  /**
   * Locks node.db first and commits its opening last. So an interrupted first start leaves an empty node.db, which
   * tells the next start that a data.db may be missing.
   */
  #openFiles(shards: readonly number[], boot: BootCount): void {
    const locked = this.#node === null ? this.#lockNode() : null;
    const opened: number[] = [];
    try {
      for (const shard of shards.filter((index) => this.#data[index] === null)) {
        this.#data[shard] = this.#openData(shard, locked?.fresh ?? false);
        opened.push(shard);
      }
      if (locked !== null) this.#node = locked.finishOpening(this.#options.disk, boot);
    } catch (error) {
      for (const shard of opened) this.#closeData(shard);
      locked?.close();
      throw error;
    }
  }

  #lockNode(): LockedNodeFile {
    const { dir, cluster, shards } = this.#options;
    const { turns } = this;
    return lockNodeFile({
      file: join(dir, nodeFileName),
      cluster,
      shards,
      state: this.state,
      turn: {
        get open() {
          return turns.some(({ open }) => open);
        },
      },
      lastEpoch: (shard) => this.#data[shard]?.log.last().epoch ?? zeroEpoch,
    });
  }

  #openData(shard: number, freshDisk: boolean): DataFile {
    const { cluster, durability } = this.#options;
    const file = this.pathOf(shard);
    // Check before SQLite opens the file: it would create a missing one and delete the WAL beside it.
    if (!freshDisk && isMissingOrEmpty(file)) {
      throw corruptStore(file, 'it is missing or empty, but node.db is not');
    }
    return openDataFile({
      file,
      pageFile: join(this.#options.dir, pageFileName(shard)),
      setting: this.setting,
      cluster,
      durability,
      turn: this.turns[shard]!,
      state: this.state,
      freshDisk,
      keepPromise: (epoch) => this.node.keepPromise(shard, epoch),
    });
  }

  #closeData(shard: number): void {
    const data = this.#data[shard];
    this.#data[shard] = null;
    data?.close();
  }

  #closeNode(): void {
    const node = this.#node;
    this.#node = null;
    node?.close();
  }
}

function isMissingOrEmpty(file: string): boolean {
  return (statSync(file, { throwIfNoEntry: false })?.size ?? 0) === 0;
}
