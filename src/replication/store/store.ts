import type { Hash48 } from '../../lib/hash.ts';
import type { DiscardedEntry } from '../log/discarded.ts';
import type { EntryBody, BodyKind, Entry, IdentifiedWrite, RowChange } from '../log/entry.ts';
import type { DiskId } from '../node-id.ts';
import type { Epoch, Containment, EpochStart, Position } from '../log/position.ts';
import type { Result, StateReadOp, WriteOp } from '../requests/request.ts';
import type { Snapshots } from './snapshots.ts';
import type { OrRefused, SqlTables, SqlText } from '../sql/tables.ts';
import type { Versions } from './versions.ts';
import type { Assignment } from './write-plan.ts';

/**
 * The data that a replica keeps. Two implementations, SQLite in `node/store/` and memory in `verify/sim/`, pass the
 * same conformance suite. All calls are synchronous and belong to a *turn*, one transaction. The *host*, which runs the
 * replica, calls `begin` before them and `commit` after them. A `rollback` or a crash leaves nothing of the turn.
 */
export interface Store {
  readonly local: Local;
  readonly log: Log;
  readonly state: State;
  readonly snapshots: Snapshots;
  readonly versions: Versions;
}

/** Facts about this disk alone. They are in node.db, which is always fully synchronous. */
export interface Local {
  get(): LocalFacts;
  /**
   * True if the disk takes no writes now. A write to it would end the whole turn, and so the open requests of all
   * clients. So call this before a write that can be left out, or that another node can make.
   */
  isFull(): boolean;
  /** Records the epoch that the replica leads or follows. The promise never falls: throws if `epoch` is below it. */
  promise(epoch: Epoch): void;
  /** Votes for the leader of `epoch`, without a promise to follow that epoch. Throws if `epoch` is below `voted`. */
  vote(epoch: Epoch): void;
  /**
   * Keeps entries that a rewind is about to cut, by position and chain. Repeating the call adds nothing, except
   * whether the entries were acknowledged, once that is known.
   */
  discard(entries: readonly DiscardedEntry[]): void;
  discarded(): readonly DiscardedEntry[];
}

export interface LocalFacts {
  readonly disk: DiskId;
  /** How many times this disk was started, including this start. The store counts it when it opens. */
  readonly boot: number;
  /** The last promise or the epoch of the log's last entry, whichever is higher. */
  readonly promised: Epoch;
  /** The last vote or `promised`, whichever is higher. */
  readonly voted: Epoch;
}

/** The keys and tables, as the applied entries of the log have left them. */
export interface State {
  /** Runs in its own savepoint: after `ok: false` nothing has changed. `body` is null if the write changes nothing. */
  execute(op: WriteOp): Executed;
  readonly draft: SqlTables['draft'];
  /** Like `execute`, for a mode that plans its own rows, and limits their size. Texts must be well-formed. */
  assign(assignments: readonly Assignment[]): readonly RowChange[];
  /** For rows that no entry will name. Only a store whose log nobody applies or undoes may have such rows. */
  assignUnlogged(assignments: readonly Assignment[]): void;
  read(op: StateReadOp): Result;
  readonly query: SqlTables['read'];
  /** The result of the write with this (client, seq), or null if this replica's state does not contain it. */
  repeated(client: string, seq: number): { readonly at: Position; readonly result: Result } | null;
  /**
   * Applies the entry after `applied()`, and throws for any other. `stopped` says why the entry does not fit; nothing
   * has changed then.
   */
  apply(entry: Entry): { readonly ok: true } | { readonly ok: false; readonly stopped: string };
  /** Counts the entry after `applied()` as applied, without its changes. */
  skip(entry: Entry): void;
  /** Undoes the entry at `applied()`. False if it has no old values, or they do not fit: a snapshot is needed then. */
  undo(entry: Entry): boolean;
  applied(): Position;
  digest(): Digest;
  /** The number of keys. */
  size(): number;
}

export type Executed = OrRefused<{ readonly result: Result; readonly body: EntryBody | null }>;

/** A hash of the contents that does not depend on their order, and the position to which it belongs. */
export interface Digest {
  /** Nodes with a wal log do not see rows change, so they hash the pages of their file. */
  readonly kind: 'rows' | 'pages';
  readonly at: Position;
  readonly value: Hash48;
  /** A hash of the types and constraints of the tables, which `value` leaves out. It is not stored. */
  readonly definitions?: Hash48;
}

/** The replication log. An entry's *chain* hash covers the entry and all entries before it. */
export interface Log {
  /** The position before the oldest entry kept; `zeroPosition` if nothing was trimmed. */
  base(): Position;
  last(): Position;
  /** The chain hash at a position that this log contains, or at its base; otherwise null. */
  chainAt(position: Position): Hash48 | null;
  epochs(): readonly EpochStart[];
  contains(position: Position): Containment;
  /**
   * Characters of all entries up to the last (`entryBytes`), including trimmed ones. Lag in bytes is computed from it.
   */
  bytes(): number;
  /**
   * For a leader: the entry gets index last+1. It counts as applied, because `execute` has already changed the state.
   */
  append(draft: EntryDraft): Entry;
  /**
   * For a follower: adds entries that follow `previous`, and skips those that the log already has. `gap`: `previous`
   * is beyond the last entry. `fork`: this log has another entry at `previous` or after it. `broken`: the entries do
   * not follow one another, or their chain is wrong; none is added.
   */
  receive(
    previous: Position,
    previousChain: Hash48,
    entries: readonly Entry[],
  ): 'ok' | 'gap' | 'fork' | 'broken';
  /**
   * Committed entries after `after`, never those of the current turn: at least one if there is one, then up to
   * `maxBytes`.
   */
  read(after: Position, maxBytes: number): readonly Entry[];
  /** The newest entry of a kind, including those of the current turn. Trimming never removes the newest config. */
  newest(kind: BodyKind): Entry | null;
  /**
   * The highest position that this log has in common with a log of this history (KIP-101). Below the base, a snapshot
   * is needed.
   */
  fork(epochs: readonly EpochStart[], last: Position): Position;
  /** Removes the entries after `position` and returns them, newest first. The state must have undone them before. */
  cutAfter(position: Position): readonly Entry[];
  /** The index for the next step of trimming: at least `keepBytes` stay, and about `stepBytes` go at most. */
  findTrimIndex(keepBytes: number, stepBytes: number): number;
  /** Removes the entries up to and including `position`. */
  trimTo(position: Position): void;
}

export interface EntryDraft {
  readonly epoch: Epoch;
  /** The `wall` of the input that caused the entry. */
  readonly wall: number;
  /** No two have the same client and seq. */
  readonly writes?: readonly IdentifiedWrite[];
  readonly body: EntryBody;
}

/** A database file after all of its write-ahead log was moved into it. */
export interface Checkpoint {
  readonly at: Position;
  readonly file: string;
  readonly bytes: number;
  readonly pageSize: number;
  /** Null unless the log is a wal log, because the files of other nodes need not be equal. */
  readonly sha256: string | null;
}

/** The calls that only the host makes. A commit writes node.db (`Local`) before data.db (the log and the state). */
export interface HostStore extends Store {
  begin(): void;
  /**
   * Returns the entries that this turn appended or received, in log order. If it throws, it is unknown whether the
   * turn was committed.
   */
  commit(): readonly Entry[];
  /** Undoes this turn. Does nothing if no transaction is open, because SQLite may have rolled back by itself. */
  rollback(): void;
  /** Called after a failed turn: clears all caches and reads the disk again. */
  recover(): void;
  /** Call it between two turns. */
  checkpoint(): Checkpoint;
  /** Whether the request costs far less after the commit of the open turn. */
  prefersNewTurn?(text: SqlText): boolean;
  close(): void;
  /** Like `close`, for a disk that will not be opened again: nothing has to be made durable. */
  abandon(): void;
}
