/**
 * The transaction of one database during a *turn*, in which a node handles one batch of inputs. It begins lazily: the first
 * read opens a read transaction, and the first write ends that and begins one for writing. So a turn that only reads, as for
 * the heartbeats of an idle node, changes no file and causes no sync.
 */
import type { DatabaseSync } from 'node:sqlite';
import { assert } from '../../lib/assert.ts';
import type { TurnState } from '../../replication/store/store-medium.ts';
import type { DiskState } from './disk.ts';

export interface Transaction {
  /** Call it before every write. */
  write(): void;
  /**
   * Call it before a read. All reads of a turn share one transaction, because a read on its own locks and unlocks the
   * file: a row takes 2.6 µs that way, and 0.8 µs within a transaction if it is fetched as an array. Outside of a turn
   * each read stands on its own.
   */
  read(): void;
  /** The turn has written to this database. */
  readonly begun: boolean;
  /** `finish` makes the last writes, if the turn has written. */
  commit(finish?: () => void): void;
  /** Never throws, even if SQLite has rolled back already or cannot roll back. */
  rollback(): void;
}

export function transactionOf(
  sql: DatabaseSync,
  turn: Pick<TurnState, 'open'>,
  disk: DiskState,
): Transaction {
  const begin = sql.prepare('begin immediate');
  const beginReading = sql.prepare('begin');
  const commit = sql.prepare('commit');
  let begun = false;
  let reading = false;
  const endReading = (): void => {
    if (reading && sql.isTransaction) commit.run();
    reading = false;
  };
  return {
    get begun() {
      return begun;
    },
    write() {
      assert(turn.open, 'a store is written only between begin and commit');
      if (begun) return;
      endReading();
      begin.run();
      begun = true;
      if (disk.isFull()) throwDiskFull(sql);
    },
    read() {
      if (begun || reading || !turn.open) return;
      beginReading.run();
      reading = true;
    },
    commit(finish) {
      if (!begun) return endReading();
      begun = false;
      // After some errors SQLite rolls back by itself. Later writes were then committed one by one.
      if (!sql.isTransaction) throw new Error('SQLite has rolled back the transaction');
      finish?.();
      commit.run();
    },
    rollback() {
      begun = reading = false;
      try {
        if (sql.isOpen && sql.isTransaction) sql.exec('rollback');
      } catch {
        // Recovery closes the connection, and that rolls back the rest.
      }
    },
  };
}

/**
 * Simulates a full disk: makes SQLite throw its own SQLITE_FULL now, by allowing no more pages and then writing more than
 * fits. Without that write, others would succeed until the free pages are used up. The limit is lifted afterwards, so the
 * checkpoint of a closing file can still write.
 */
export function throwDiskFull(sql: DatabaseSync): void {
  const read = (pragma: string): number => {
    const row = sql.prepare(`pragma ${pragma}`).get() as Readonly<Record<string, number>>;
    return Object.values(row)[0]!;
  };
  const maxPages = read('max_page_count');
  const bytes = (read('freelist_count') + 2) * read('page_size');
  sql.exec(`pragma max_page_count = ${read('page_count')}`);
  try {
    sql.exec('create table main.replab_one_page_more (filler)');
    sql.exec(`insert into main.replab_one_page_more values (zeroblob(${bytes}))`);
    throw new Error('SQLite wrote to a disk that should be full');
  } finally {
    sql.exec(`pragma max_page_count = ${maxPages}`);
  }
}
