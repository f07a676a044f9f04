/**
 * Under physical replication (`--log wal`), the users' data are in pages.db, and the log is in data.db. Two files cannot
 * commit together, so this table of data.db keeps the newest image of each page, and pages.db can be written again from it.
 * That costs a second copy of the data. In return, crashes, power failures, `disk save` and snapshots need no rules of their
 * own.
 */
import type { DatabaseSync } from 'node:sqlite';
import { addHash, subtractHash, type Hash48 } from '../../../lib/hash.ts';
import { itemHash, type TableItem } from '../../../replication/sql/tables.ts';
import type { Page } from '../wal-file.ts';

export const pageSchema =
  'create table replab_page (page integer primary key, hash integer not null, bytes blob not null)';

export interface PageRows {
  isEmpty(): boolean;
  /** Stores a page, and returns the new digest, which is the sum of the hashes of all pages. */
  save(digest: Hash48, page: number, base64: string): Hash48;
  clear(): void;
}

export function pageRows(sql: DatabaseSync): PageRows {
  const hashOf = sql.prepare('select hash from replab_page where page = ?');
  const save = sql.prepare('replace into replab_page values (?, ?, ?)');
  return {
    isEmpty: () => hashOf.get(1) === undefined,
    save(digest, page, bytes) {
      const old = (hashOf.get(page)?.['hash'] as number | undefined) ?? 0;
      const hash = itemHash({ page, bytes });
      save.run(page, hash, Buffer.from(bytes, 'base64'));
      return addHash(subtractHash(digest, old), hash);
    },
    clear: () => sql.exec('delete from replab_page'),
  };
}

export function* readSavedPages(sql: DatabaseSync): Generator<Page> {
  for (const { page, bytes } of sql.prepare('select page, bytes from replab_page').iterate())
    yield [page as number, Buffer.from(bytes as Uint8Array)];
}

/** The contents for a snapshot or an audit: the number of keys, and then each page. */
export function* readPageItems(sql: DatabaseSync): Generator<TableItem> {
  yield { keys: sql.prepare('select keys from replab_head').get()!['keys'] as number };
  for (const [page, bytes] of readSavedPages(sql)) yield { page, bytes: bytes.toString('base64') };
}
