/** Reads a disk from outside, whether its node runs, is paused or is dead. The data on the disk do not change. */
import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { DiscardedEntry } from '../../replication/log/discarded.ts';
import type { Entry, Row } from '../../replication/log/entry.ts';
import type { Publication } from '../../replication/log/log-kinds.ts';
import { epochAt, forkOf, type Position } from '../../replication/log/position.ts';
import type { TableItem } from '../../replication/sql/tables.ts';
import type { LogHistory } from '../../replication/log/survival.ts';
import { withStoreErrors } from './database.ts';
import { dataFileName, nodeFileName } from './disk-names.ts';
import { loadHead } from './head.ts';
import { readConfigUpTo, readEntriesAfter } from './log-rows.ts';
import { readDiscardedRows } from './node-file.ts';
import { readTableItems } from './sql/table-items.ts';

export interface InspectedLog extends LogHistory {
  readonly base: Position;
  /** The newest config entry. */
  readonly config: Entry | null;
  /** The entries that the other log lacks, as far as they are not trimmed. */
  readonly tail: readonly Entry[];
}

/** Null for a disk that was never opened. Without an `other` log, no entries are read. */
export function inspectLog(dir: string, shard: number, other: LogHistory | null): InspectedLog | null {
  const file = join(dir, dataFileName(shard));
  if (existsSync(dir) && !existsSync(join(dir, nodeFileName)) && !existsSync(file)) return null;
  return readFile(file, (sql) => {
    const { epochs, last, base } = loadHead(sql, file);
    const fork = other === null ? last : forkOf(epochs, last, other.epochs, other.last);
    const tail = [...readEntriesAfter(sql, Math.max(fork.index, base.index))];
    return { epochs, last, base, config: readConfigUpTo(sql, last.index), tail };
  });
}

export interface InspectedRows extends LogHistory {
  /** The position whose state the items show. */
  readonly at: Position;
  /** The keys are rows of the table `kv`. */
  readonly items: readonly TableItem[];
}

/** The replicated rows, from one transaction, so the node may write meanwhile. Not for a wal log. */
export function inspectRows(dir: string, shard: number, publication: Publication | null): InspectedRows {
  const file = join(dir, dataFileName(shard));
  return readFile(file, (sql) => {
    const { epochs, last, applied } = loadHead(sql, file);
    const items = [...readTableItems(sql, publication)];
    for (const row of sql.prepare('select key, value from kv').iterate())
      items.push({ table: 'kv', rowid: null, row: { ...row } as Row });
    return { epochs, last, at: { epoch: epochAt(epochs, applied), index: applied }, items };
  });
}

/** Reads a copy of node.db, because a paused node has locked the file, and a node that starts needs the lock. */
export function inspectDiscarded(dir: string, shard: number): readonly DiscardedEntry[] {
  // Not `mkdtempDisposableSync`, which fails if the current folder has been deleted.
  const copy = mkdtempSync(join(dirname(dir), 'inspect-'));
  try {
    for (const name of [nodeFileName, `${nodeFileName}-wal`])
      if (existsSync(join(dir, name))) copyFileSync(join(dir, name), join(copy, name));
    return readFile(join(copy, nodeFileName), (sql) => readDiscardedRows(sql, shard));
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function readFile<T>(file: string, read: (sql: DatabaseSync) => T): T {
  return withStoreErrors(file, () => {
    using sql = new DatabaseSync(file, { readOnly: true, timeout: 1000 });
    sql.exec('begin');
    return read(sql);
  });
}
