/**
 * Reads a consistent snapshot of the keys while writes go on, by copy on write. The reader walks the live table in the order
 * of its keys. If it has reached "m", and a write changes "x" from 1 to 2, the old value is saved in a temporary database,
 * and the reader later returns 1. So taking a snapshot copies nothing up front, and writes nothing to data.db.
 *
 * An open transaction on a second connection would be simpler, but SQLite cannot checkpoint past it. The WAL then grew by 20
 * KB for each commit, and after 16,000 commits the next checkpoint stopped the node for more than a second.
 */
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { compareText } from '../../lib/text.ts';
import type { Pair } from '../../replication/store/read-answer.ts';
import type { FrozenTables } from '../../replication/store/store-medium.ts';
import type { Capture } from './capture.ts';
import { readWritesUpTo } from './dedupe-rows.ts';
import { readConfigUpTo, readEntriesAfter } from './log-rows.ts';
import type { LogFormat } from '../../replication/log/log-kinds.ts';
import type { TableItem } from '../../replication/sql/tables.ts';
import { readItems } from './table-store.ts';

const pageLimits = { rows: 256, chars: 32 * 1024 };
/** The reader skips keys that are newer than the snapshot. After this many pages with such keys, it lets others run. */
const pagesPerPause = 8;

/** A null value: the key did not exist when the snapshot was taken. */
type SavedPair = readonly [key: string, value: string | null];

/** The snapshot has the keys as they are now, and the log entries after the index `base` and up to `last`. */
export function freezeTables(
  sql: DatabaseSync,
  capture: Capture,
  base: number,
  last: number,
): Omit<FrozenTables, 'items'> {
  const config = readConfigUpTo(sql, base);
  // Without a name, SQLite keeps a database in memory while it is small, and then in a file that ends with the process.
  const saved = new DatabaseSync('');
  saved.exec('pragma journal_mode = off; create table kv (key text primary key, value text); begin');
  const save = saved.prepare('insert or ignore into kv values (?, ?)');
  /** The lowest key that is still to be read; null at the end. */
  let from: string | null = '';

  /** A null is a pause, in which the caller can let other work run. */
  function* readPairs(): Generator<Pair | null> {
    const tables = [sql, saved].map((database) =>
      database.prepare('select key, value from kv where key >= ? order by key'),
    );
    let skipped = 0;
    while (from !== null) {
      const { rows, next } = readMerged(tables, from);
      from = next;
      const pairs = rows.filter((row): row is Pair => row[1] !== null);
      yield* pairs;
      if (pairs.length === rows.length) continue;
      skipped += 1;
      if (skipped % pagesPerPause === 0) yield null;
    }
  }

  const stopWatching = capture.watch(({ key, old }) => {
    if (from !== null && compareText(key, from) >= 0) save.run(key, old);
  });
  return {
    config,
    pairs: readPairs(),
    writes: readWritesUpTo(sql, base),
    entries: readEntriesAfter(sql, base, last),
    release() {
      stopWatching();
      saved.close();
    },
  };
}

interface Page {
  readonly rows: readonly SavedPair[];
  /** The first key after the page; null if there is none. */
  readonly next: string | null;
}

/** Reads one range of keys from all tables. A row of a later table replaces that of an earlier one. */
function readMerged(tables: readonly StatementSync[], from: string): Page {
  let merged: Page = { rows: [], next: null };
  for (const table of tables) {
    const { rows, next } = readPage(table, from, merged.next);
    // If this table's page ends sooner than the range so far, the range shrinks to it.
    const earlier =
      next === merged.next ? merged.rows : merged.rows.filter(([key]) => compareText(key, next!) < 0);
    merged = { rows: [...new Map([...earlier, ...rows])], next };
  }
  return merged;
}

function readPage(table: StatementSync, from: string, before: string | null): Page {
  const rows: SavedPair[] = [];
  let chars = 0;
  table.setReturnArrays(true);
  for (const row of table.iterate(from) as Iterable<unknown> as Iterable<SavedPair>) {
    const [key, value] = row;
    if (before !== null && compareText(key, before) >= 0) break;
    if (rows.length >= pageLimits.rows || chars >= pageLimits.chars) return { rows, next: key };
    rows.push(row);
    chars += key.length + (value?.length ?? 0);
  }
  return { rows, next: before };
}

/**
 * Freezes the users' SQL tables. Their schema can change, so they are read in an open transaction on a second
 * connection, although that holds checkpoints back. They come first in a snapshot, and the transaction ends with their
 * last row.
 */
export function freezeItems(
  file: string,
  format: LogFormat,
): { readonly items: Iterator<TableItem>; release(): void } {
  const sql = new DatabaseSync(file, { readOnly: true, timeout: 1000 });
  const release = (): void => {
    if (sql.isOpen) sql.close();
  };
  // SQLite fixes what a transaction sees at its first read.
  sql.exec('begin; select count(*) from replab_head');
  function* readAll(): Generator<TableItem> {
    yield* readItems(sql, format);
    release();
  }
  return { items: readAll(), release };
}
