import { parseStoredClock, type PartitionClock } from '../../../replication/leaderless/partition-clocks.ts';
import { partitionOf } from '../../../replication/leaderless/ring.ts';
import {
  knownClock,
  noVersions,
  parseVersions,
  withFloor,
  type KeyVersions,
} from '../../../replication/leaderless/siblings.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import { joinClocks, type VersionVector } from '../../../replication/causality/version-vector.ts';
import type { HintRow, VersionRow } from '../../../replication/store/versions.ts';
import type { SimNode } from '../node.ts';

/** More keys than any run has, so that one page contains all of them. */
const allKeys = 10_000;

/** The contents of one disk, read from its store after every turn. The store replaces an object at each change. */
interface KeptDisk {
  readonly disk: DiskId;
  readonly rows: Map<string, { readonly row: VersionRow; readonly versions: KeyVersions }>;
  readonly clocks: Map<number, PartitionClock & { readonly text: string | null }>;
  hints: readonly HintRow[];
}

/** One key on one disk, before and after a turn, each with the floor of that time. */
export interface KeyUpdate {
  readonly node: NodeId;
  readonly key: string;
  readonly before: KeyVersions;
  readonly after: KeyVersions;
}

export interface DiskChanges {
  readonly node: NodeId;
  readonly keys: readonly KeyUpdate[];
  readonly clocks: readonly {
    readonly partition: number;
    readonly before: PartitionClock;
    readonly after: PartitionClock;
  }[];
  /** A hint that has changed is in both lists. */
  readonly addedHints: readonly HintRow[];
  readonly removedHints: readonly HintRow[];
}

const noClock = { applied: [], floor: [], text: null };

/** Clocks by name that only grow. */
export class GrowingClocks {
  readonly #clocks = new Map<string | number, VersionVector>();

  get(name: string | number): VersionVector {
    return this.#clocks.get(name) ?? [];
  }

  add(name: string | number, clock: VersionVector): void {
    if (clock.length > 0) this.#clocks.set(name, joinClocks(this.get(name), clock));
  }
}

/** The contents of all disks of a run, and all that their nodes have ever had. */
export class KeptDisks {
  /** The number of changes of keys on disks. */
  updates = 0;
  /** A disk was replaced, or was removed while its node was down. */
  hasLostDisk = false;
  /** By partition: the join of all floors. */
  readonly collected = new GrowingClocks();
  /** By `node partition`. */
  readonly everApplied = new GrowingClocks();
  /** By `node home key`. */
  readonly everHinted = new GrowingClocks();
  /** The keys that were ever on a disk, with their partitions. */
  readonly keys = new Map<string, number>();
  /** By `node key`. Replaced disks count, because no replica can know that they are gone. */
  readonly #ever = new GrowingClocks();
  readonly #present = new Map<NodeId, KeptDisk>();

  /** Called when the node is new, or has another disk. */
  replace({ id, disk }: SimNode): void {
    this.hasLostDisk ||= this.#present.has(id);
    this.#present.set(id, { disk, rows: new Map(), clocks: new Map(), hints: [] });
  }

  /** Reads the changes that a turn has made on the disk of its node. */
  sync({ id: node, store: { versions: store } }: SimNode): DiskChanges {
    const kept = this.diskOf(node);
    const clocks = store.usedPartitions().flatMap((partition) => {
      const [before, text] = [kept.clocks.get(partition) ?? noClock, store.partition(partition).clock];
      return before.text === text ? [] : [{ partition, before, after: { ...parseStoredClock(text), text } }];
    });
    const floors = clocks.flatMap(({ partition, before, after }) =>
      String(before.floor) === String(after.floor) ? [] : [partition],
    );
    const rows = new Map(store.page(null, allKeys).map((row) => [row.key, row]));
    for (const key of rows.keys()) if (!this.keys.has(key)) this.keys.set(key, partitionOf(key));
    const changed = [...this.keys]
      .filter(([key, partition]) => rows.get(key) !== kept.rows.get(key)?.row || floors.includes(partition))
      .map(([key]) => ({ key, before: this.versionsOf(node, key) }));
    for (const { partition, after } of clocks) {
      kept.clocks.set(partition, after);
      this.everApplied.add(`${node} ${partition}`, after.applied);
    }
    const keys = changed.map(({ key, before }) => ({
      node,
      key,
      before,
      after: this.#keep(node, key, rows.get(key)),
    }));
    this.updates += keys.length;
    const hints = Object.keys(store.hints.count()).flatMap((home) => store.hints.oldest(home, allKeys));
    const addedHints = hints.filter((row) => !kept.hints.includes(row));
    const removedHints = kept.hints.filter((row) => !hints.includes(row));
    kept.hints = hints;
    return { node, keys, clocks, addedHints, removedHints };
  }

  diskOf(node: NodeId): KeptDisk {
    return this.#present.get(node)!;
  }

  versionsOf(node: NodeId, key: string): KeyVersions {
    const { rows, clocks } = this.diskOf(node);
    return withFloor(rows.get(key)?.versions ?? noVersions, clocks.get(partitionOf(key))?.floor);
  }

  clockOf(node: NodeId, key: string): VersionVector {
    return knownClock(this.versionsOf(node, key));
  }

  /** All versions of the key that the node has ever had as a home, or known as replaced. */
  everKnown(node: NodeId, key: string): VersionVector {
    return this.#ever.get(`${node} ${key}`);
  }

  /** True if both disks have the same text for the key, as digests compare it. */
  isEqual(key: string, one: NodeId, other: NodeId): boolean {
    return this.diskOf(one).rows.get(key)?.row.text === this.diskOf(other).rows.get(key)?.row.text;
  }

  #keep(node: NodeId, key: string, row: VersionRow | undefined): KeyVersions {
    const { rows } = this.diskOf(node);
    if (row === undefined) rows.delete(key);
    else rows.set(key, { row, versions: parseVersions(row.text) });
    const after = this.versionsOf(node, key);
    this.#ever.add(`${node} ${key}`, knownClock(after));
    return after;
  }
}
