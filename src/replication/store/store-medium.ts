import type { Hash48 } from '../../lib/hash.ts';
import type { BodyKind, Entry, EntryBody, RowChange, Sealed } from '../log/entry.ts';
import type { LogKindName } from '../log/log-kinds.ts';
import type { Epoch, EpochStart, Position } from '../log/position.ts';
import type { Pair } from './read-answer.ts';
import type { Result } from '../requests/request.ts';
import type { RememberedWrite, SnapshotHeader } from './snapshots.ts';
import type { SqlTables, TableItem } from '../sql/tables.ts';
import type { HashRange, VersionPartition, VersionRow, Versions } from './versions.ts';

/**
 * The part of a store that differs between SQLite and memory: how data is kept. `log-core.ts`, `state-core.ts` and
 * `versions-core.ts` (the *cores*) say what the data means, for both. A *turn* is one transaction of the store.
 */
export interface Medium {
  readonly turn: TurnState;
  /** Returns the same object until the medium is read again. The cores change it in place, within a turn. */
  head(): Head;
  /** Called before every write, because the first write of a turn begins the medium's transaction. */
  write(): void;
  /** Runs `work` in a savepoint: if it returns false, everything that it wrote is undone. */
  atomically(work: () => boolean): boolean;
  readonly logKind: LogKindName;
  readonly kv: KvTable;
  readonly tables: SqlTables;
  /** Only under a wal log: commits the assigned keys, and returns their entry. Null: it is too large, and they are undone. */
  readonly commitPages?: () => EntryBody | null;
  readonly log: LogTable;
  readonly dedupe: DedupeTable;
  readonly copies: CopyTables;
  readonly versions: VersionTable;
  /** An entry counts as a promise to follow its epoch. This stores the promise, before the log loses that entry. */
  keepPromise(epoch: Epoch): void;
}

export interface TurnState {
  /** True between the host's `begin` and `commit`. Writing is allowed only then. */
  open: boolean;
  /**
   * The number of row changes that were executed and not yet appended. It is 0 when a turn commits; otherwise state and
   * log would differ.
   */
  unlogged: number;
}

export function newTurn(): TurnState {
  return { open: false, unlogged: 0 };
}

/**
 * The few facts that every step needs, kept in memory. The log has the entries after `base`, up to `last`. A *chain* is the
 * hash of the log up to an entry, and a *total* is its size up to there, in characters.
 */
export interface Head {
  base: Position;
  baseChain: Hash48;
  baseTotal: number;
  last: Position;
  lastChain: Hash48;
  lastTotal: number;
  epochs: readonly EpochStart[];
  /** Index of the newest entry that the state contains. Invariant: base <= applied <= last. */
  applied: number;
  /** The medium updates it with every row that changes. */
  digest: Hash48;
  /** The number of keys in the table. The medium updates it too. */
  keys: number;
}

export interface KvTable {
  get(key: string): string | null;
  /** Null removes the key. Returns the old value. */
  assign(key: string, value: string | null): string | null;
  /** Makes the change if the row has the change's old value. Otherwise does nothing and returns false. */
  tryChange(change: RowChange): boolean;
  pairsAfter(after: string | null): Iterable<Pair>;
}

/** The chain hash and the size of a log up to some entry. */
export interface Measure {
  readonly chain: Hash48;
  readonly total: number;
}

export interface LogTable {
  add(sealed: Sealed, total: number): void;
  addEpoch(start: EpochStart): void;
  /** Undefined when there is no entry at this index. */
  measureAt(index: number): Measure | undefined;
  /** The entries after `after` and up to `to`: at least one, then more while their total stays within `total`. */
  page(after: number, to: number, total: number): readonly Entry[];
  newest(kind: BodyKind): Entry | null;
  /** Removes the entries after `index` and returns them, newest first. Also removes the epochs that began there. */
  cutAfter(index: number): readonly Entry[];
  /** The newest config entry up to the base stays, for `newest` alone. */
  trimTo(base: Position, measure: Measure): void;
}

/**
 * The results of the writes that have an idempotency key (`client`, `seq`), so that a repeated write gets its first result.
 *
 * `find` knows a client's newest `dedupeWindow` seqs. That depends only on what was applied, so all replicas agree, however
 * far each has trimmed its log. When a new write pushes an old one out of the window, the old row stays until the new
 * write's entry is trimmed. Until then that entry can be undone, and the old write must then be in the window again.
 */
export interface DedupeTable {
  find(client: string, seq: number): { readonly index: number; readonly result: Result } | null;
  add(entry: Entry): void;
  remove(entry: Entry): void;
  /** Called before the log loses its entries up to `base`. */
  trim(base: number): void;
}

/** The two ends of a snapshot: `freeze` for the sender, and `stage` for the receiver. */
export interface CopyTables {
  /** Null if this turn has written. */
  freeze(base: number, last: number): FrozenTables | null;
  stage(): StagedTables;
  hasLeftovers(): boolean;
  purgeLeftovers(): void;
}

/** The tables as they were at one moment. */
export interface FrozenTables {
  /** The newest config entry up to the base. */
  readonly config: Entry | null;
  readonly items: Iterator<TableItem>;
  /** Null asks for a pause: the medium has skipped many rows that are newer than the snapshot. */
  readonly pairs: Iterator<Pair | null>;
  /** The window of each client, as it was at the base. */
  readonly writes: Iterator<RememberedWrite>;
  /** The entries after the base. */
  readonly entries: Iterator<Entry>;
  release(): void;
}

/** A second set of tables, which no read sees before `install`. */
export interface StagedTables {
  addItem(item: TableItem): void;
  addPair(key: string, value: string): void;
  addWrite(write: RememberedWrite): void;
  addEntry(sealed: Sealed, total: number): void;
  install(header: SnapshotHeader): void;
  cancel(): void;
}

/** Versions by key, and the facts of each partition. Keys and texts are well-formed. */
export interface VersionTable extends Pick<
  Versions,
  'remove' | 'page' | 'withHash' | 'digests' | 'partition' | 'hints'
> {
  get(key: string): VersionRow | null;
  set(row: VersionRow, hashes: RowHashes): void;
  removeRange(range: HashRange): void;
  tombstones(range: HashRange): readonly VersionRow[];
  /** In any order. */
  usedPartitions(): readonly number[];
  setPartition(id: number, partition: VersionPartition): void;
}

export interface RowHashes {
  readonly hash: Hash48;
  readonly digest: Hash48;
}
