/**
 * Snapshots copy the data of one store to another, for a follower that cannot catch up from the log.
 *
 * A snapshot has the whole state, and the newest entries of the log: those after its *base*. For example, a snapshot at
 * entry 900 with the base 880 has the state after entry 900, and the entries 881 to 900, which the receiver may still have
 * to undo.
 */
import type { Hash48 } from '../../lib/hash.ts';
import type { Entry, IdentifiedWrite } from '../log/entry.ts';
import type { Position } from '../log/position.ts';
import type { Pair } from './read-answer.ts';
import type { TableItem } from '../sql/tables.ts';
import type { Head } from './store-medium.ts';

/**
 * Each call takes a time that does not depend on the number of keys. Only `install` takes longer with larger SQL
 * tables. A reader or a writer becomes invalid when the store rolls back or recovers, and when the process ends.
 */
export interface Snapshots {
  /**
   * The store as it is now, with the entries after `base`. Later turns neither wait for the reader nor change what it
   * reads, but they must not trim or cut those entries.
   * Null if this turn has already written, because only committed data may leave a store.
   */
  take(base: Position): SnapshotReader | null;
  /** Begins to collect a snapshot beside the store's own data. This ends the previous writer. */
  receive(header: SnapshotHeader): SnapshotWriter;
  /** Whether installs or interrupted copies have left data behind. */
  hasLeftovers(): boolean;
  /** Deletes a small part of the leftovers. */
  purgeLeftovers(): void;
}

export interface SnapshotHeader {
  /** The ends of the receiver's log, its digest and its number of keys after the install. `last` is the position of the snapshot. */
  readonly head: Readonly<Head>;
  /** The newest config entry up to the base. */
  readonly config: Entry | null;
}

/** A write with an idempotency key, up to the base. Later ones are in the entries. */
export interface RememberedWrite extends IdentifiedWrite {
  readonly index: number;
}

export interface SnapshotChunk {
  /** Absent if there are none. */
  readonly items?: readonly TableItem[];
  readonly pairs: readonly Pair[];
  readonly writes: readonly RememberedWrite[];
  readonly entries: readonly Entry[];
  /** About its size as JSON. */
  readonly bytes: number;
  /** Null, except in the last chunk. The head has the hashes of the pairs and of the entries. */
  readonly end: { readonly writesHash: Hash48 } | null;
}

export interface SnapshotReader {
  readonly header: SnapshotHeader;
  /** The next chunk. It ends with the first row that reaches `bytes`, or earlier: it may be empty. */
  next(bytes: number): SnapshotChunk;
  release(): void;
}

export interface SnapshotWriter {
  /** Takes each chunk once, in order. `damaged`: the chunks do not match the header, so cancel the copy. */
  add(chunk: SnapshotChunk): 'more' | 'complete' | 'damaged';
  /** Replaces state and log by the complete snapshot, as part of this turn. Promises and votes stay. */
  install(): void;
  cancel(): void;
}
