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

/** Each time the journal has grown by this much, its oldest partition moves. So it keeps about 8 MiB of 256 partitions. */
const charactersPerMove = 32 * 1024;
/** Such a row fills pages of its own, so the journal would only write it twice. */
const largeCharacters = 4096;

/**
 * Makes all versions of a turn durable in one record. In the tables, each key would change pages of its own in every
 * commit. The rows of a partition move there later and together, and then share their pages.
 */
export class VersionJournal {
  readonly pending: PendingVersions = new Map();
  readonly #tables: VersionTables;
  readonly #append: StatementSync;
  readonly #trim: StatementSync;
  #nextId = 1;
  /** The first commit moves a partition, so that the journal of a node that often restarts stays short too. */
  #grown = charactersPerMove;
  /** The parts of the open turn's record. */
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

  /** It follows the `setPartition` that counts the row. */
  set(row: PendingRow): void {
    const { key, live, text, hash } = row;
    const id = partitionOfHash(hash);
    this.pending.get(id)!.rows.set(key, row);
    if (text.length >= largeCharacters) this.move(id);
    else this.#changed.get(id)!.push([key, live, text]);
  }

  /** Afterwards the tables have the whole partition. */
  move(id: number): void {
    const part = this.pending.get(id);
    if (part === undefined) return;
    writePending(this.#tables, id, part);
    this.pending.delete(id);
    this.#changed.delete(id);
    if (part.since < this.#nextId) this.#moved.push(id);
  }

  /** Writes the record of the turn. */
  save(): void {
    if (this.#changed.size === 0 && this.#moved.length === 0) return;
    for (; this.#grown >= charactersPerMove; this.#grown -= charactersPerMove) {
      const [oldest] = this.pending.keys();
      if (oldest !== undefined) this.move(oldest);
    }
    if (this.#moved.length > 0) {
      const [oldest] = this.pending.values();
      this.#trim.run(oldest?.since ?? this.#nextId);
    }
    const record = JSON.stringify(this.#takeRecord());
    this.#append.run(this.#nextId, record);
    this.#nextId += 1;
    this.#grown += record.length;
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
