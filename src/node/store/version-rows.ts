/**
 * The keys of a leaderless node, each a row with its versions as text. Writes go to a journal, and reach the tables later,
 * one partition at a time. So each read lays the journal's *pending* rows, which are in memory, over the tables: if the
 * table has "cart" with milk, and the journal has it with eggs, `get` returns eggs. A read never writes.
 */
import type { DatabaseSync } from 'node:sqlite';
import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import { compareText } from '../../lib/text.ts';
import type { RowHashes, VersionTable } from '../../replication/store/store-medium.ts';
import { emptyPartition, hashesOfRow, partitionOfHash } from '../../replication/store/versions-core.ts';
import type {
  HashRange,
  HintTable,
  PartDigest,
  VersionPartition,
  VersionRow,
} from '../../replication/store/versions.ts';
import { hintRows, hintSchema } from './hint-rows.ts';
import { SortedKeys } from './sorted-keys.ts';
import { VersionJournal } from './version-journal.ts';
import { versionJournalSchema, withHashes, type PendingRow } from './version-records.ts';
import { loadPartitions, versionTables, versionTablesSchema, type VersionTables } from './version-tables.ts';

export const versionSchema = [versionTablesSchema, versionJournalSchema, hintSchema].join(';');

interface Loaded {
  readonly tables: VersionTables;
  readonly journal: VersionJournal;
  readonly pendingKeys: SortedKeys;
  readonly partitions: Map<number, VersionPartition>;
}

export class VersionRows implements VersionTable {
  readonly hints: HintTable;
  readonly #load: () => Loaded;
  /** Null until the first use, which never comes in a mode with a log. */
  #loaded: Loaded | null = null;

  /** `beginRead` is called before each read, so that the reads of one turn share a transaction. */
  constructor(sql: DatabaseSync, file: string, beginRead: () => void) {
    this.hints = hintRows(sql, beginRead);
    this.#load = () => {
      const tables = versionTables(sql, beginRead);
      const journal = new VersionJournal(sql, file, tables);
      const partitions = loadPartitions(sql);
      for (const [id, { partition }] of journal.pending) partitions.set(id, partition);
      const pendingKeys = new SortedKeys(() =>
        [...journal.pending.values()].flatMap(({ rows }) => [...rows.keys()]),
      );
      return { tables, journal, pendingKeys, partitions };
    };
  }

  /** Call it right before the commit. */
  save(): void {
    this.#loaded?.journal.save();
  }

  /** Forgets all that is in memory. */
  reload(): void {
    this.#loaded = null;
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
    const { journal, pendingKeys } = this.#parts;
    const old = journal.pending.get(partitionOfHash(hashes.hash))?.rows.get(row.key);
    if (old === undefined) pendingKeys.add(row.key);
    journal.set(withHashes(row, hashes, old?.storedDigest ?? this.#readStoredDigest(row.key)));
  }

  /** The journal cannot record a removal, so the key's partition moves to the tables first. */
  remove(key: string): void {
    this.#parts.journal.move(partitionOfHash(hash48(key)));
    this.#parts.tables.remove(key);
  }

  removeRange(range: HashRange): void {
    for (const id of partitionsIn(range)) this.#parts.journal.move(id);
    this.#parts.tables.removeRange(range);
  }

  page(after: string | null, limit: number): readonly VersionRow[] {
    const { tables, pendingKeys } = this.#parts;
    const newer: PendingRow[] = [];
    for (const key of pendingKeys.after(after)) {
      if (newer.length >= limit) break;
      const row = this.#findPending(key);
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

  /** The sums of the table, in which each pending row replaces the digest of the key's stored row by its own. */
  digests(range: HashRange, step: number): readonly PartDigest[] {
    const { tables } = this.#parts;
    const sums = new Map(tables.digests(range, step));
    for (const row of this.#listPending(range)) {
      const part = Math.floor((row.hash - range.from) / step);
      row.storedDigest ??= this.#readStoredDigest(row.key);
      sums.set(part, addHash(sums.get(part) ?? 0, subtractHash(row.digest, row.storedDigest)));
    }
    return [...sums].toSorted(([a], [b]) => a - b);
  }

  get #parts(): Loaded {
    return (this.#loaded ??= this.#load());
  }

  #readStoredDigest(key: string): Hash48 {
    const stored = this.#parts.tables.get(key);
    return stored === null ? 0 : hashesOfRow(stored).digest;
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
