/**
 * Reads and writes the keys of this node in its store, where each key is one row with its versions as JSON. Keys are grouped
 * into 256 partitions, and each partition has a digest. Each change also updates the counts and digests of the node's
 * status: after a write to a partition that n1, n2 and n3 store, n1 has new digests for n2 and n3, but not for n4.
 */
import { addHash, subtractHash, type Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';
import { pageOf, type Pair } from '../store/read-answer.ts';
import type { Result } from '../requests/request.ts';
import { emptyPartition } from '../store/versions-core.ts';
import type { VersionPartition, VersionRow } from '../store/versions.ts';
import type { LeaderlessCore } from './core.ts';
import { partitionOf } from './ring.ts';
import {
  isCollected,
  oneValueOf,
  parseVersions,
  sameVersions,
  withFloor,
  type KeyVersions,
} from './siblings.ts';
import type { PartitionSummary } from './stale-replicas.ts';

/** The number of rows that a scan reads at once. It is small, because values may be large. */
const rowsAtOnce = 64;

/** The cache of parsed rows just fits the open operations, so that few rows survive a garbage collection. */
const maxRecentCharacters = 64 * 1024;

export class Keys {
  readonly #core: LeaderlessCore;
  /**
   * For each peer, the sum of the digests of the partitions that both nodes have. Two nodes have equal contents in
   * these partitions if their sums for each other are equal.
   */
  #shared = new Map<NodeId, Hash48>();
  /** `#shared` as an object. It is cached, because the status is read far more often than keys change. */
  #sharedCache: Readonly<Record<NodeId, Hash48>> | null = null;
  readonly #partitions = new Map<number, PartitionSummary>();
  #partitionsCache: readonly PartitionSummary[] | null = null;
  /** Parsed rows, because a write usually follows a read of its key. */
  #recent = new Map<string, KeyVersions>();
  #recentCharacters = 0;
  #rowCount = 0;
  #size = 0;
  #repairs = 0;

  constructor(core: LeaderlessCore) {
    this.#core = core;
    this.onLayout();
  }

  /** Computes the totals anew, after a change of the cluster's nodes. */
  onLayout(): void {
    const core = this.#core;
    const used = core.store.versions.usedPartitions();
    this.#shared = new Map(core.peers.map((peer) => [peer, 0]));
    this.#sharedCache = null;
    this.#rowCount = 0;
    this.#size = 0;
    for (const partition of used) this.#updateTotals(partition, emptyPartition);
  }

  get shared(): Readonly<Record<NodeId, Hash48>> {
    return (this.#sharedCache ??= Object.fromEntries(this.#shared));
  }

  get partitions(): readonly PartitionSummary[] {
    return (this.#partitionsCache ??= [...this.#partitions.values()]);
  }

  /** The number of keys that have a value. */
  get size(): number {
    return this.#size;
  }

  get repairs(): number {
    return this.#repairs;
  }

  get tombstones(): number {
    return this.#rowCount - this.#size;
  }

  /** The versions of a key, with its partition's *floor*: a version vector that covers the collected tombstones. */
  get(key: string): KeyVersions {
    const stored = this.#recent.get(key) ?? this.#read(key);
    const { floor } = this.#core.clocks.get(partitionOf(key));
    return floor.length === 0 ? stored : withFloor(stored, floor);
  }

  set(key: string, { clock, siblings }: KeyVersions): void {
    this.#recent.delete(key);
    const row = {
      key,
      text: JSON.stringify({ clock, siblings }),
      live: siblings.some(({ value }) => value !== null),
    };
    this.#change(partitionOf(key), () => this.#core.store.versions.set(row));
  }

  remove(key: string): void {
    this.#recent.delete(key);
    this.#change(partitionOf(key), () => this.#core.store.versions.remove(key));
  }

  /**
   * Merges the versions of another node into the local ones, and never just overwrites these. `refused`: this node does not
   * store the key, or its disk is full.
   */
  join(key: string, versions: KeyVersions, isRepair = false): 'changed' | 'same' | 'refused' {
    const { store, settings, clocks, discards } = this.#core;
    const partition = partitionOf(key);
    if (!this.#core.keeps(partition)) return 'refused';
    const local = this.get(key);
    const joined = discards.join(partition, local, versions, settings);

    // A key without versions needs no row if the floor covers its clock.
    const needsNoRow = isCollected(joined, local.floor);
    const isUnchanged = needsNoRow ? local.clock.length === 0 : sameVersions(joined, local);
    if (isUnchanged) return 'same';
    if (store.local.isFull()) return 'refused';

    if (needsNoRow) this.remove(key);
    else this.set(key, joined);
    clocks.noteApplied(partition, versions.siblings);
    if (isRepair) this.#repairs += 1;
    return 'changed';
  }

  /**
   * Removes the keys of a partition, and its version vector, which would otherwise claim that this node still has them.
   */
  drop(partition: number): void {
    this.#recent.clear();
    this.#change(partition, () => this.#core.store.versions.drop(partition));
    this.#core.clocks.noteDropped(partition);
  }

  /** The keys of this node in order, each with the value that a client of Redis would read. */
  scan(after: string | null, limit: number): Result {
    return pageOf(
      this.#pairs(after, ({ text, live }) => (live ? oneValueOf(parseVersions(text)) : null)),
      limit,
    );
  }

  /** The keys of this node in order, including deleted ones, each with the text that is stored. */
  scanVersions(after: string | null, limit: number): Result {
    const { pairs, more } = pageOf(
      this.#pairs(after, ({ text }) => text),
      limit,
    );

    // Only the first page has the floors.
    const partitions = after === null ? this.#core.store.versions.usedPartitions() : [];
    const floors = partitions.flatMap((partition) => {
      const { floor } = this.#core.clocks.get(partition);
      return floor.length === 0 ? [] : [[partition, JSON.stringify(floor)] as const];
    });
    return {
      kind: 'version-page',
      rows: pairs,
      more,
      ...(floors.length > 0 && { floors: Object.fromEntries(floors) }),
    };
  }

  *#pairs(after: string | null, show: (row: VersionRow) => string | null): Iterable<Pair> {
    for (let last = after; ;) {
      const rows = this.#core.store.versions.page(last, rowsAtOnce);
      for (const row of rows) {
        const value = show(row);
        if (value !== null) yield [row.key, value];
      }
      if (rows.length < rowsAtOnce) return;
      last = rows.at(-1)!.key;
    }
  }

  #read(key: string): KeyVersions {
    const text = this.#core.store.versions.get(key);
    const stored = parseVersions(text);
    if (this.#recentCharacters > maxRecentCharacters) {
      this.#recent = new Map();
      this.#recentCharacters = 0;
    }
    this.#recent.set(key, stored);
    this.#recentCharacters += key.length + (text?.length ?? 0);
    return stored;
  }

  #change(partition: number, write: () => void): void {
    const before = this.#core.store.versions.partition(partition);
    write();
    this.#updateTotals(partition, before);
  }

  #updateTotals(partition: number, before: VersionPartition): void {
    const after = this.#core.store.versions.partition(partition);
    this.#rowCount += after.rows - before.rows;
    this.#size += after.live - before.live;
    this.#partitions.set(partition, {
      id: partition,
      digest: after.digest,
      rows: after.rows,
      live: after.live,
    });
    this.#partitionsCache = null;

    if (!this.#core.keeps(partition)) return;
    this.#sharedCache = null;
    const change = subtractHash(after.digest, before.digest);
    for (const replica of this.#core.ring.place(partition).keepers) {
      const sum = this.#shared.get(replica);
      if (sum !== undefined) this.#shared.set(replica, addHash(sum, change));
    }
  }
}
