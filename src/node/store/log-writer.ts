/**
 * Buffers new log entries, and inserts up to 16 with one statement, which halves the cost of a row. A batch has consecutive
 * entries of one epoch and kind. Call `flush` before a statement that must see the buffered entries, and never inside a
 * savepoint, whose rollback would lose them.
 */
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import type { Entry, Sealed } from '../../replication/log/entry.ts';
import { sameEpoch } from '../../replication/log/position.ts';

/** Larger batches are no faster. And each number of rows needs a statement, which keeps a copy of its last values. */
const batchLimits = { rows: 16, chars: 16 * 1024 };

export class LogWriter {
  readonly #sql: DatabaseSync;
  readonly #table: string;
  readonly #inserts: StatementSync[] = [];
  #values: SQLInputValue[] = [];
  #rows = 0;
  #chars = 0;
  #last: Entry | null = null;

  constructor(sql: DatabaseSync, table: string) {
    this.#sql = sql;
    this.#table = table;
  }

  /** The row may be missing from the table until `flush`. */
  add({ entry, body, writes }: Omit<Sealed, 'bytes'>, total: number): void {
    const { at, chain, wall } = entry;
    const chars = body.length + (writes?.length ?? 0);
    if (!this.#continuesBatch(entry) || this.#chars + chars > batchLimits.chars) this.flush();
    // The values that all rows share are bound once.
    if (this.#rows === 0) this.#values.push(at.index, at.epoch.number, at.epoch.disk, entry.body.kind);
    this.#values.push(chain, total, wall, writes, body);
    this.#rows += 1;
    this.#chars += chars;
    this.#last = entry;
    if (this.#rows === batchLimits.rows || this.#chars > batchLimits.chars) this.flush();
  }

  flush(): void {
    if (this.#rows === 0) return;
    this.#inserts[this.#rows] ??= this.#prepareInsert();
    this.#inserts[this.#rows]!.run(...this.#values);
    this.discard();
  }

  /** Forgets the rows that wait. Call it after a rollback. */
  discard(): void {
    this.#values = [];
    this.#rows = this.#chars = 0;
    this.#last = null;
  }

  #continuesBatch({ at, body }: Entry): boolean {
    const last = this.#last;
    return (
      last?.body.kind === body.kind && at.index === last.at.index + 1 && sameEpoch(at.epoch, last.at.epoch)
    );
  }

  /**
   * Each row of VALUES is (offset, chain, total, wall, writes, body), which SQLite names column1 to column6. The SELECT adds
   * the shared values: the first index plus the offset, the epoch and the kind.
   *
   * OR FAIL spares SQLite the copies of pages with which it could undo just this statement. An error fails the whole turn
   * anyway.
   */
  #prepareInsert(): StatementSync {
    const rows = Array.from({ length: this.#rows }, (_, offset) => `(${offset}, ?, ?, ?, ?, ?)`);
    return this.#sql.prepare(`
      insert or fail into ${this.#table} (idx, number, disk, kind, chain, total, wall, writes, body)
      select ? + column1, ?, ?, ?, column2, column3, column4, column5, column6 from (values ${rows.join()})`);
  }
}
