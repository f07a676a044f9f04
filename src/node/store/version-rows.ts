import type { DatabaseSync } from 'node:sqlite';
import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { compareText } from '../../lib/text.ts';
import type { RowHashes, VersionTable } from '../../replication/store-medium.ts';
import { emptyPartition, hashesOfRow, partitionOfHash } from '../../replication/versions-core.ts';
import type {
  HashRange,
  HintTable,
  PartDigest,
  VersionPartition,
  VersionRow,
} from '../../replication/versions.ts';
import { hintRows, hintSchema } from './hint-rows.ts';
import { VersionJournal } from './version-journal.ts';
import { versionJournalSchema, withHashes, type PendingRow } from './version-records.ts';
import { loadPartitions, versionTables, versionTablesSchema, type VersionTables } from './version-tables.ts';

export const versionSchema = [versionTablesSchema, versionJournalSchema, hintSchema].join(';');

interface Loaded {
  readonly tables: VersionTables;
  readonly journal: VersionJournal;
  readonly partitions: Map<number, VersionPartition>;
}

/** The versions of a data.db: its tables, with the newer rows of the journal laid over them. A read never writes. */
export class VersionRows implements VersionTable {
  readonly hints: HintTable;
  readonly #load: () => Loaded;
  /** Null until the first use, which never comes in a mode with a log. */
  #loaded: Loaded | null = null;
  /** The keys in the journal, in order, and maybe some that have left it. Null after a write. */
  #sortedKeys: readonly string[] | null = null;

  /** `reading`: `Transaction.read`. */
  constructor(sql: DatabaseSync, file: string, reading: () => void) {
    this.hints = hintRows(sql, reading);
    this.#load = () => {
      const tables = versionTables(sql, reading);
      const journal = new VersionJournal(sql, file, tables);
      const partitions = loadPartitions(sql);
      for (const [id, { partition }] of journal.pending) partitions.set(id, partition);
      return { tables, journal, partitions };
    };
  }

  /** Call it right before the commit. */
  save(): void {
    this.#loaded?.journal.save();
  }

  /** Forgets all that is in memory. */
  reload(): void {
    this.#loaded = this.#sortedKeys = null;
  }

  partition(id: number): VersionPartition {
    return this.#parts.partitions.get(id) ?? emptyPartition;
  }

  usedPartitions(): readonly number[] {
    return [...this.#parts.partitions.keys()];
  }

  setPartition(id: number, partition: VersionPartition): void {
    this.#parts.partitions.set(id, partition);
    this.#parts.journal.setPartition(id, partition);
  }

  get(key: string): VersionRow | null {
    return this.#findPending(key) ?? this.#parts.tables.get(key);
  }

  set(row: VersionRow, hashes: RowHashes): void {
    this.#sortedKeys = null;
    this.#parts.journal.set(withHashes(row, hashes));
  }

  remove(key: string): void {
    this.#parts.journal.move(partitionOfHash(hash48(key)));
    this.#parts.tables.remove(key);
  }

  removeRange(range: HashRange): void {
    for (const id of partitionsIn(range)) this.#parts.journal.move(id);
    this.#parts.tables.removeRange(range);
  }

  page(after: string | null, limit: number): readonly VersionRow[] {
    const { tables, journal } = this.#parts;
    this.#sortedKeys ??= [...journal.pending.values()]
      .flatMap(({ rows }) => [...rows.keys()])
      .toSorted(compareText);
    const keys = this.#sortedKeys;
    const newer: PendingRow[] = [];
    const first = after === null ? 0 : findBoundary(keys, (key) => compareText(key, after) <= 0);
    for (let i = first; i < keys.length && newer.length < limit; i += 1) {
      const row = this.#findPending(keys[i]!);
      if (row !== undefined) newer.push(row);
    }
    return overlay(tables.page(after, limit), newer)
      .toSorted((a, b) => compareText(a.key, b.key))
      .slice(0, limit);
  }

  withHash(hash: Hash48): readonly VersionRow[] {
    return overlay(this.#parts.tables.withHash(hash), this.#listPending({ from: hash, width: 1 }));
  }

  tombstones(range: HashRange): readonly VersionRow[] {
    return overlay(this.#parts.tables.tombstones(range), this.#listPending(range))
      .filter(({ live }) => !live)
      .toSorted((a, b) => hash48(a.key) - hash48(b.key));
  }

  digests(range: HashRange, step: number): readonly PartDigest[] {
    const { tables } = this.#parts;
    const sums = new Map(tables.digests(range, step));
    for (const { key, hash, digest } of this.#listPending(range)) {
      const part = Math.floor((hash - range.from) / step);
      const old = tables.get(key);
      const change = old === null ? digest : subtractHash(digest, hashesOfRow(old).digest);
      sums.set(part, addHash(sums.get(part) ?? 0, change));
    }
    return [...sums].toSorted(([a], [b]) => a - b);
  }

  get #parts(): Loaded {
    return (this.#loaded ??= this.#load());
  }

  #findPending(key: string): PendingRow | undefined {
    return this.#parts.journal.pending.get(partitionOfHash(hash48(key)))?.rows.get(key);
  }

  #listPending(range: HashRange): readonly PendingRow[] {
    const { pending } = this.#parts.journal;
    const isWithin = ({ hash }: PendingRow): boolean => hash >= range.from && hash < range.from + range.width;
    return partitionsIn(range).flatMap((id) => [...(pending.get(id)?.rows.values() ?? [])].filter(isWithin));
  }
}

function partitionsIn({ from, width }: HashRange): readonly number[] {
  const first = partitionOfHash(from);
  return Array.from({ length: partitionOfHash(from + width - 1) - first + 1 }, (_, i) => first + i);
}

function overlay(stored: readonly VersionRow[], newer: readonly PendingRow[]): readonly VersionRow[] {
  if (newer.length === 0) return stored;
  const rows = new Map(stored.map((row) => [row.key, row]));
  for (const { key, text, live } of newer) rows.set(key, { key, text, live });
  return [...rows.values()];
}
