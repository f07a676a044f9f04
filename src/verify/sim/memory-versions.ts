/**
 * The leaderless tables of the simulator's store in memory: the versions of each key, a summary of each partition, and
 * hints. Each key has a hash, and anti-entropy compares the digests of ranges of these hashes. A hint is a write that
 * this node holds for another one, its `home`.
 */
import { addHash } from '../../lib/hash.ts';
import { compareText } from '../../lib/text.ts';
import type { RowHashes, VersionTable } from '../../replication/store/store-medium.ts';
import { emptyPartition } from '../../replication/store/versions-core.ts';
import type {
  HashRange,
  HintRow,
  HintTable,
  VersionPartition,
  VersionRow,
} from '../../replication/store/versions.ts';
import type { Journal } from './memory-journal.ts';
import type { Copied } from './memory-tables.ts';

interface HashedRow extends RowHashes {
  readonly row: VersionRow;
}

export interface VersionsCopy {
  readonly rows: ReadonlyMap<string, HashedRow>;
  readonly partitions: ReadonlyMap<number, VersionPartition>;
  readonly hints: ReadonlyMap<string, HintRow>;
}

/** A map whose changes the journal can undo. */
class UndoableMap<K, V> {
  readonly entries = new Map<K, V>();
  readonly #journal: Journal;
  readonly #compare: (a: K, b: K) => number;
  /** Null after a key was added or removed. */
  #sorted: readonly K[] | null = null;

  constructor(journal: Journal, compare: (a: K, b: K) => number) {
    this.#journal = journal;
    this.#compare = compare;
  }

  get sortedKeys(): readonly K[] {
    return (this.#sorted ??= [...this.entries.keys()].toSorted(this.#compare));
  }

  /** Null removes the key. */
  set(key: K, value: V | null): void {
    const old = this.entries.get(key) ?? null;
    this.#journal.write(() => this.#put(key, old));
    this.#put(key, value);
  }

  load(entries: ReadonlyMap<K, V>): void {
    for (const [key, value] of entries) this.#put(key, value);
  }

  #put(key: K, value: V | null): void {
    if (value === null || !this.entries.has(key)) this.#sorted = null;
    if (value === null) this.entries.delete(key);
    else this.entries.set(key, value);
  }
}

export function memoryVersions(journal: Journal): VersionTable & Copied<VersionsCopy> {
  const rows = new UndoableMap<string, HashedRow>(journal, compareText);
  const partitions = new UndoableMap<number, VersionPartition>(journal, (a, b) => a - b);
  const hints = new UndoableMap<string, HintRow>(journal, compareText);
  const rowsIn = ({ from, width }: HashRange): readonly HashedRow[] =>
    [...rows.entries.values()]
      .filter(({ hash }) => hash >= from && hash < from + width)
      .toSorted((a, b) => a.hash - b.hash);

  return {
    get: (key) => rows.entries.get(key)?.row ?? null,
    set: (row, hashes) => rows.set(row.key, { row, ...hashes }),
    remove: (key) => rows.set(key, null),
    removeRange: (range) => rowsIn(range).forEach(({ row }) => rows.set(row.key, null)),
    page(after, limit) {
      const keys = rows.sortedKeys;
      const from = after === null ? 0 : keys.findIndex((key) => compareText(key, after) > 0);
      return from < 0 ? [] : keys.slice(from, from + limit).map((key) => rows.entries.get(key)!.row);
    },
    withHash: (from) => rowsIn({ from, width: 1 }).map(({ row }) => row),
    tombstones: (range) => rowsIn(range).flatMap(({ row }) => (row.live ? [] : [row])),
    digests(range, step) {
      // Splits the range into parts of `step` hashes, and sums the digests of each.
      const sums = new Map<number, number>();
      for (const { hash, digest } of rowsIn(range)) {
        const part = Math.floor((hash - range.from) / step);
        sums.set(part, addHash(sums.get(part) ?? 0, digest));
      }
      return [...sums];
    },
    partition: (id) => partitions.entries.get(id) ?? emptyPartition,
    usedPartitions: () => partitions.sortedKeys,
    setPartition: (id, partition) => partitions.set(id, partition),
    hints: memoryHints(hints),
    copy: () => ({
      rows: new Map(rows.entries),
      partitions: new Map(partitions.entries),
      hints: new Map(hints.entries),
    }),
    load(copy) {
      rows.load(copy.rows);
      partitions.load(copy.partitions);
      hints.load(copy.hints);
    },
  };
}

function memoryHints(hints: UndoableMap<string, HintRow>): HintTable {
  const all = (): readonly HintRow[] => hints.sortedKeys.map((name) => hints.entries.get(name)!);
  return {
    get: (home, key) => hints.entries.get(`${home} ${key}`) ?? null,
    set: (row) => hints.set(`${row.home} ${row.key}`, row),
    remove: (home, key) => hints.set(`${home} ${key}`, null),
    oldest: (home, limit) =>
      all()
        .filter((row) => row.home === home)
        .toSorted((a, b) => a.wall - b.wall)
        .slice(0, limit),
    count() {
      const counts: Record<string, number> = {};
      for (const { home } of all()) counts[home] = (counts[home] ?? 0) + 1;
      return counts;
    },
  };
}
