/**
 * A write-ahead journal for the keys of a leaderless node. Written straight to the tables, each key would dirty its own
 * database pages in every commit. So a turn (one transaction) that writes 50 keys appends just one record to the
 * journal, and the rows stay *pending* in memory. Later, all pending rows of one partition (a range of key hashes)
 * *move* to the tables together, and so share their pages. The tables alone are out of date: each reader must lay the
 * journal over them.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { partitionOfHash } from '../../replication/store/versions-core.ts';
import type { VersionPartition } from '../../replication/store/versions.ts';
import {
  notePending,
  replayVersionRecords,
  type PendingPartition,
  type PendingRow,
  type PendingVersions,
  type RecordedRow,
  type VersionRecord,
} from './version-records.ts';
import type { VersionTables } from './version-tables.ts';

/**
 * Each time the journal has grown by this much, the partition that has waited longest moves. With 256 partitions, the
 * journal keeps about 8 MiB.
 */
const charactersPerMove = 32 * 1024;
/** A row of this size fills pages of its own, so the journal would only write it twice. Its partition moves at once. */
const largeCharacters = 4096;

export class VersionJournal {
  readonly pending: PendingVersions = new Map();
  readonly #tables: VersionTables;
  readonly #append: StatementSync;
  readonly #trim: StatementSync;
  /** The id of the open turn's record. */
  #nextId = 1;
  /** The first commit moves a partition, so that the journal of a node that often restarts stays short too. */
  #grownCharacters = charactersPerMove;
  /** For the open turn's record: the partitions that have moved, and the rows that were written to each other partition. */
  #moved: number[] = [];
  #changed = new Map<number, RecordedRow[]>();

  constructor(sql: DatabaseSync, file: string, tables: VersionTables) {
    this.#tables = tables;
    this.#append = sql.prepare('insert into replab_version_journal values (?, ?)');
    this.#trim = sql.prepare('delete from replab_version_journal where id < ?');
    for (const id of replayVersionRecords(sql, file, this.pending)) this.#nextId = id + 1;
  }

  setPartition(id: number, partition: VersionPartition): void {
    notePending(this.pending, id, partition, this.#nextId);
    if (!this.#changed.has(id)) this.#changed.set(id, []);
  }

  /** Call `setPartition` first, with totals that include the row. */
  set(row: PendingRow): void {
    const { key, live, text, hash } = row;
    const id = partitionOfHash(hash);
    this.pending.get(id)!.rows.set(key, row);
    if (text.length >= largeCharacters) this.move(id);
    else this.#changed.get(id)!.push([key, live, text]);
  }

  /** Writes the pending changes of a partition to the tables. */
  move(id: number): void {
    const pendingPart = this.pending.get(id);
    if (pendingPart === undefined) return;
    writePending(this.#tables, id, pendingPart);
    this.pending.delete(id);
    this.#changed.delete(id);
    // Earlier records have changes of this partition, which a replay must skip.
    if (pendingPart.since < this.#nextId) this.#moved.push(id);
  }

  /** Writes the record of the turn. */
  save(): void {
    if (this.#changed.size === 0 && this.#moved.length === 0) return;
    for (; this.#grownCharacters >= charactersPerMove; this.#grownCharacters -= charactersPerMove) {
      const [oldest] = this.pending.keys();
      if (oldest !== undefined) this.move(oldest);
    }

    // The records before the oldest pending change are no longer needed.
    if (this.#moved.length > 0) {
      const [oldest] = this.pending.values();
      this.#trim.run(oldest?.since ?? this.#nextId);
    }

    const record = JSON.stringify(this.#takeRecord());
    this.#append.run(this.#nextId, record);
    this.#nextId += 1;
    this.#grownCharacters += record.length;
  }

  #takeRecord(): VersionRecord {
    const moved = this.#moved;
    const changed = [...this.#changed].map(([id, written]) => {
      const { digest, rows, live, clock } = this.pending.get(id)!.partition;
      return [id, digest, rows, live, clock, written] as const;
    });
    this.#moved = [];
    this.#changed = new Map();
    return [moved, changed];
  }
}

export function writePending(tables: VersionTables, id: number, { partition, rows }: PendingPartition): void {
  for (const row of rows.values()) tables.set(row, row);
  tables.setPartition(id, partition);
}
