import type { Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';

/** One key of a leaderless replica. `text` encodes its versions. The store never parses it: the mode merges them. */
export interface VersionRow {
  readonly key: string;
  readonly text: string;
  /** True if the key has a value; false if it was deleted. */
  readonly live: boolean;
}

/** The keys whose hashes have the same top 8 bits. */
export interface VersionPartition {
  /** The sum of the hashes of the rows (key and text), so it does not depend on the order of the writes. */
  readonly digest: Hash48;
  readonly rows: number;
  readonly live: number;
  /** The mode's logical clock for these keys, as text. It is saved, copied and lost together with the rows. */
  readonly clock: string | null;
}

/** The keys whose hashes are at least `from`, and below `from + width`. */
export interface HashRange {
  readonly from: Hash48;
  readonly width: number;
}

/** The digest of one part of a range. The parts count from 0. */
export type PartDigest = readonly [part: number, digest: Hash48];

/** `Store.versions`: versions by key, for modes without a log. */
export interface Versions {
  get(key: string): string | null;
  set(row: VersionRow): void;
  remove(key: string): void;
  /** Rows in the order of their keys' code points, from the first key after `after`. Deleted keys are included. */
  page(after: string | null, limit: number): readonly VersionRow[];
  /** The rows whose keys have this hash. */
  withHash(hash: Hash48): readonly VersionRow[];
  /** Divides a range into parts of the width `step`, and returns those that have rows, in order. */
  digests(range: HashRange, step: number): readonly PartDigest[];
  partition(id: number): VersionPartition;
  /** The partitions that were ever written, in order. */
  usedPartitions(): readonly number[];
  setClock(partition: number, clock: string): void;
  /** The rows of deleted keys, in the order of their keys' hashes. */
  tombstones(partition: number): readonly VersionRow[];
  /** Removes all rows of a partition, but not its clock. */
  drop(partition: number): void;
  readonly hints: HintTable;
}

/** Versions that a node keeps for a replica (`home`) that has missed them. No digest covers them. */
export interface HintRow {
  readonly home: NodeId;
  readonly key: string;
  readonly text: string;
  /** The time of the last change. */
  readonly wall: number;
}

/** One row for each replica and key. Keys and texts are well-formed. */
export interface HintTable {
  get(home: NodeId, key: string): HintRow | null;
  set(row: HintRow): void;
  remove(home: NodeId, key: string): void;
  /** In the order of `wall`, and then of the keys. */
  oldest(home: NodeId, limit: number): readonly HintRow[];
  /** The number of rows for each replica that has some. */
  count(): Readonly<Record<NodeId, number>>;
}
