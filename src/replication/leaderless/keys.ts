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

/** Enough for the keys of the open operations, and so little that they seldom outlive a garbage collection. */
const recentCharacters = 64 * 1024;

/** The keys of this node, in its store. */
export class Keys {
  readonly #core: LeaderlessCore;
  /**
   * For each peer, the sum of the digests of the partitions that both nodes have. Two nodes have equal contents in
   * these partitions if their sums for each other are equal.
   */
  #shared = new Map<NodeId, Hash48>();
  /** The same as an object for the status. It is kept, because the status is read far more often than keys change. */
  #shown: Readonly<Record<NodeId, Hash48>> | null = null;
  readonly #partitions = new Map<number, PartitionSummary>();
  /** The same as a list, kept like `#shown`. */
  #listed: readonly PartitionSummary[] | null = null;
  /** Parsed rows, because a write usually follows a read of its key. */
  #recent = new Map<string, KeyVersions>();
  #recentCharacters = 0;
  #rows = 0;
  #size = 0;
  #repairs = 0;

  constructor(core: LeaderlessCore) {
    this.#core = core;
    this.onLayout();
  }

  onLayout(): void {
    const core = this.#core;
    const used = core.store.versions.usedPartitions();
    this.#shared = new Map(core.peers.map((peer) => [peer, 0]));
    this.#shown = null;
    this.#rows = 0;
    this.#size = 0;
    for (const partition of used) this.#count(partition, emptyPartition);
  }

  get shared(): Readonly<Record<NodeId, Hash48>> {
    return (this.#shown ??= Object.fromEntries(this.#shared));
  }

  get partitions(): readonly PartitionSummary[] {
    return (this.#listed ??= [...this.#partitions.values()]);
  }

  /** The number of keys that have a value. */
  get size(): number {
    return this.#size;
  }

  get repairs(): number {
    return this.#repairs;
  }

  get tombstones(): number {
    return this.#rows - this.#size;
  }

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
   * Joins the versions of another node with those of this node. `refused`: this node does not keep the key, or its disk
   * is full.
   */
  join(key: string, versions: KeyVersions, isRepair = false): 'changed' | 'same' | 'refused' {
    const { store, settings, clocks, discards } = this.#core;
    const partition = partitionOf(key);
    if (!this.#core.keeps(partition)) return 'refused';
    const own = this.get(key);
    const joined = discards.join(partition, own, versions, settings);
    const needsNoRow = isCollected(joined, own.floor);
    if (needsNoRow ? own.clock.length === 0 : sameVersions(joined, own)) return 'same';
    if (store.local.isFull()) return 'refused';
    if (needsNoRow) this.remove(key);
    else this.set(key, joined);
    clocks.noteApplied(partition, versions.siblings);
    if (isRepair) this.#repairs += 1;
    return 'changed';
  }

  /** The clock of a partition must go together with its keys. */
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
    const floors = (after === null ? this.#core.store.versions.usedPartitions() : []).flatMap((partition) => {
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
        const shown = show(row);
        if (shown !== null) yield [row.key, shown];
      }
      if (rows.length < rowsAtOnce) return;
      last = rows.at(-1)!.key;
    }
  }

  #read(key: string): KeyVersions {
    const text = this.#core.store.versions.get(key);
    const stored = parseVersions(text);
    if (this.#recentCharacters > recentCharacters) {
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
    this.#count(partition, before);
  }

  #count(partition: number, before: VersionPartition): void {
    const after = this.#core.store.versions.partition(partition);
    this.#rows += after.rows - before.rows;
    this.#size += after.live - before.live;
    this.#partitions.set(partition, {
      id: partition,
      digest: after.digest,
      rows: after.rows,
      live: after.live,
    });
    this.#listed = null;
    if (!this.#core.keeps(partition)) return;
    this.#shown = null;
    const change = subtractHash(after.digest, before.digest);
    for (const home of this.#core.ring.place(partition).keepers) {
      const sum = this.#shared.get(home);
      if (sum !== undefined) this.#shared.set(home, addHash(sum, change));
    }
  }
}
