/**
 * The replication log as a table, with one row for each entry. The entry at the position 2@n1/7 has `idx` 7, and its epoch
 * in `number` (2) and `disk` (that of n1). `chain` is a hash of the entry and all before it, and `writes` has the
 * idempotency keys of its writes. Trimming deletes the oldest entries, except the newest config entry among them.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { Hash48 } from '../../lib/hash.ts';
import type { EntryBody, Entry, IdentifiedWrite } from '../../replication/log/entry.ts';
import type { LogTable, Measure } from '../../replication/store/store-medium.ts';
import { saveBase, saveEpoch } from './head.ts';
import { LogWriter } from './log-writer.ts';

/**
 * Each entry has a row. `total` is the size of all entries up to this one, so that a read finds its last entry before
 * it reads any body. The column stands before the body, so SQLite need not read the body's pages for it. (One row for
 * each turn would save a tenth of a put at 50 puts a turn. But to cut the log in the middle of a row, or to read from
 * there, the row would have to be split.)
 */
export const logSchema = `
  create table replab_log (
    idx integer primary key,
    number integer not null, disk integer not null, chain integer not null, total integer not null,
    wall integer not null, kind text not null, writes text, body text not null);
  create index replab_log_kind on replab_log (kind, idx) where kind <> 'rows'`;

export interface LogRow {
  readonly idx: number;
  readonly number: number;
  readonly disk: number;
  readonly chain: Hash48;
  readonly wall: number;
  readonly writes: string | null;
  readonly body: string;
}

const columns = 'idx, number, disk, chain, wall, writes, body';
const configIndexUpTo = `select max(idx) from replab_log where kind <> 'rows' and kind = 'config' and idx <= ?1`;

/** `page` and `trimTo` concern only committed entries, so they need none of the rows that wait in `writer`. */
export function logRows(sql: DatabaseSync, writer: LogWriter): LogTable {
  const measure = sql.prepare('select chain, total from replab_log where idx = ?');
  const firstBeyond = sql.prepare(
    'select idx from replab_log where idx > ? and idx <= ? and total > ? order by idx limit 1',
  );
  const between = sql.prepare(`select ${columns} from replab_log where idx > ? and idx <= ? order by idx`);
  const newestRows = sql.prepare(
    `select ${columns} from replab_log where kind = 'rows' order by idx desc limit 1`,
  );
  // SQLite uses the partial index only with the first condition.
  const newestOther = sql.prepare(
    `select ${columns} from replab_log where kind <> 'rows' and kind = ? order by idx desc limit 1`,
  );
  const after = sql.prepare(`select ${columns} from replab_log where idx > ? order by idx desc`);
  const cut = sql.prepare('delete from replab_log where idx > ?');
  const cutEpochs = sql.prepare('delete from replab_epoch where first > ?');
  const trim = sql.prepare(`delete from replab_log where idx <= ?1 and idx is not (${configIndexUpTo})`);
  return {
    add: (sealed, total) => writer.add(sealed, total),
    addEpoch: (start) => saveEpoch(sql, start),
    measureAt(index) {
      writer.flush();
      return measure.get(index) as unknown as Measure | undefined;
    },
    // The entries after `from` and up to `to`: the first one, and more while their running total stays within `total`.
    page(from, to, total) {
      const beyond = (firstBeyond.get(from + 1, to, total) as { idx: number } | undefined)?.idx;
      return entriesOf(between.all(from, beyond === undefined ? to : beyond - 1));
    },
    newest(kind) {
      writer.flush();
      const row = kind === 'rows' ? newestRows.get() : newestOther.get(kind);
      return row === undefined ? null : entryOf(row as unknown as LogRow);
    },
    cutAfter(index) {
      writer.flush();
      const entries = entriesOf(after.all(index));
      cut.run(index);
      cutEpochs.run(index);
      return entries;
    },
    trimTo(base, atBase) {
      trim.run(base.index);
      saveBase(sql, base, atBase);
    },
  };
}

/** Writes each entry at once. */
export function entryWriter(sql: DatabaseSync, table: string): LogWriter['add'] {
  const writer = new LogWriter(sql, table);
  return (sealed, total) => {
    writer.add(sealed, total);
    writer.flush();
  };
}

export function readConfigUpTo(sql: DatabaseSync, index: number): Entry | null {
  const rows = sql.prepare(`select ${columns} from replab_log where idx = (${configIndexUpTo})`).all(index);
  return entriesOf(rows)[0] ?? null;
}

/** Reads row by row, so that no statement stays open between two turns. */
export function* readEntriesAfter(
  sql: DatabaseSync,
  after: number,
  last = Number.POSITIVE_INFINITY,
): Generator<Entry> {
  const next = sql.prepare(
    `select ${columns} from replab_log where idx > ? and idx <= ? order by idx limit 1`,
  );
  for (let row = next.get(after, last); row !== undefined; row = next.get(row['idx']!, last))
    yield entryOf(row as unknown as LogRow);
}

function entriesOf(rows: readonly unknown[]): readonly Entry[] {
  return (rows as readonly LogRow[]).map(entryOf);
}

/** The keys are in the order of `Entry`, so that an entry has the same JSON as when it was sealed. */
function entryOf({ idx, number, disk, chain, wall, writes, body }: LogRow): Entry {
  return {
    at: { epoch: { number, disk }, index: idx },
    chain,
    wall,
    ...(writes === null ? {} : { writes: JSON.parse(writes) as readonly IdentifiedWrite[] }),
    body: JSON.parse(body) as EntryBody,
  };
}
