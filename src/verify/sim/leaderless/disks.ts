/**
 * Mirrors the disks of a leaderless run, so that the rules can compare each disk before and after a turn. For example,
 * after a turn in which n2 stores a write of x, `sync` returns one `KeyUpdate`: the versions of x before and after.
 *
 * A clock is a version vector. Each key has one, and each partition of keys has two: `applied` covers the versions that
 * the disk has received, and `floor` the versions of the keys whose tombstones were collected.
 */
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

/** The contents of one disk. The store replaces a row at each change, so `!==` finds the changed rows. */
interface DiskMirror {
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

interface ClockUpdate {
  readonly partition: number;
  readonly before: PartitionClock;
  readonly after: PartitionClock & { readonly text: string | null };
}

export interface DiskChanges {
  readonly node: NodeId;
  readonly keys: readonly KeyUpdate[];
  readonly clocks: readonly ClockUpdate[];
  /** A hint that has changed is in both lists. */
  readonly addedHints: readonly HintRow[];
  readonly removedHints: readonly HintRow[];
}

const noClock = { applied: [], floor: [], text: null };

/** Named version vectors. `add` joins, so none of them ever shrinks. */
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
export class DiskMirrors {
  /** The number of changes of keys on disks. */
  updates = 0;
  /** A disk was replaced, or was removed while its node was down. */
  hasLostDisk = false;
  /** By partition: the join of all floors. */
  readonly collected = new GrowingClocks();
  /** By `node partition`: the join of all `applied` clocks that the node has had. */
  readonly everApplied = new GrowingClocks();
  /** By `node replica key`: the versions that the node has ever held as hints for that natural replica. */
  readonly everHinted = new GrowingClocks();
  /** The keys that were ever on a disk, with their partitions. */
  readonly keys = new Map<string, number>();
  /** By `node key`. Replaced disks count, because no other node can know that their writes are gone. */
  readonly #ever = new GrowingClocks();
  readonly #present = new Map<NodeId, DiskMirror>();

  /** Called when the node is new, or has another disk. */
  replace({ id, disk }: SimNode): void {
    this.hasLostDisk ||= this.#present.has(id);
    this.#present.set(id, { disk, rows: new Map(), clocks: new Map(), hints: [] });
  }

  /** Reads the changes that a turn has made on the disk of its node. */
  sync(node: SimNode): DiskChanges {
    const clocks = this.#findChangedClocks(node);
    const keys = this.#syncKeys(node, clocks);
    return { node: node.id, keys, clocks, ...this.#syncHints(node) };
  }

  #findChangedClocks({ id, store: { versions: store } }: SimNode): readonly ClockUpdate[] {
    const updates: ClockUpdate[] = [];
    for (const partition of store.usedPartitions()) {
      const before = this.diskOf(id).clocks.get(partition) ?? noClock;
      const text = store.partition(partition).clock;
      if (before.text !== text)
        updates.push({ partition, before, after: { ...parseStoredClock(text), text } });
    }
    return updates;
  }

  /** Copies the changed rows and clocks into the mirror. A new floor counts as a change of each key of its partition. */
  #syncKeys({ id: node, store }: SimNode, clocks: readonly ClockUpdate[]): readonly KeyUpdate[] {
    const mirror = this.diskOf(node);
    const rows = new Map(store.versions.page(null, allKeys).map((row) => [row.key, row]));
    for (const key of rows.keys()) this.keys.getOrInsertComputed(key, partitionOf);

    // The old versions are read first, while the mirror still has the old floors.
    const withNewFloor = clocks
      .filter(({ before, after }) => String(before.floor) !== String(after.floor))
      .map(({ partition }) => partition);
    const changed = [...this.keys]
      .filter(
        ([key, partition]) => rows.get(key) !== mirror.rows.get(key)?.row || withNewFloor.includes(partition),
      )
      .map(([key]) => ({ key, before: this.versionsOf(node, key) }));

    for (const { partition, after } of clocks) {
      mirror.clocks.set(partition, after);
      this.everApplied.add(`${node} ${partition}`, after.applied);
    }
    this.updates += changed.length;
    return changed.map(({ key, before }) => ({
      node,
      key,
      before,
      after: this.#setRow(node, key, rows.get(key)),
    }));
  }

  #syncHints({ id, store: { versions: store } }: SimNode): Pick<DiskChanges, 'addedHints' | 'removedHints'> {
    const mirror = this.diskOf(id);
    const hints = Object.keys(store.hints.count()).flatMap((replica) => store.hints.oldest(replica, allKeys));
    const addedHints = hints.filter((row) => !mirror.hints.includes(row));
    const removedHints = mirror.hints.filter((row) => !hints.includes(row));
    mirror.hints = hints;
    return { addedHints, removedHints };
  }

  diskOf(node: NodeId): DiskMirror {
    return this.#present.get(node)!;
  }

  versionsOf(node: NodeId, key: string): KeyVersions {
    const { rows, clocks } = this.diskOf(node);
    return withFloor(rows.get(key)?.versions ?? noVersions, clocks.get(partitionOf(key))?.floor);
  }

  clockOf(node: NodeId, key: string): VersionVector {
    return knownClock(this.versionsOf(node, key));
  }

  /** All versions of the key that the node has ever had as a natural replica, or known as replaced. */
  everKnown(node: NodeId, key: string): VersionVector {
    return this.#ever.get(`${node} ${key}`);
  }

  /** True if both disks have the same text for the key, as digests compare it. */
  isEqual(key: string, one: NodeId, other: NodeId): boolean {
    return this.diskOf(one).rows.get(key)?.row.text === this.diskOf(other).rows.get(key)?.row.text;
  }

  #setRow(node: NodeId, key: string, row: VersionRow | undefined): KeyVersions {
    const { rows } = this.diskOf(node);
    if (row === undefined) rows.delete(key);
    else rows.set(key, { row, versions: parseVersions(row.text) });
    const after = this.versionsOf(node, key);
    this.#ever.add(`${node} ${key}`, knownClock(after));
    return after;
  }
}
