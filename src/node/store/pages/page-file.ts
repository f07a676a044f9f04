/**
 * pages.db, the SQLite database that physical replication (`--log wal`) copies page by page. On the leader, SQLite commits a
 * transaction, and `takeCommit` reads its pages from the write-ahead log. A follower closes SQLite, writes those pages into
 * its own file, and opens SQLite again for the next read.
 *
 * The file is only a working copy. data.db has the committed image of each page, from which the file is written again after
 * a start, a failed transaction or a snapshot.
 */
import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync, rmSync, statSync, writeSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { kvSchema } from '../kv-rows.ts';
import { readCommit, type Page } from '../wal-file.ts';
import { TableConnection } from '../table-connection.ts';

/**
 * The file needs no syncs, because a node writes it again from data.db after each start. The exclusive lock keeps
 * other programs from making a checkpoint before the node has read the WAL.
 */
const setUp = `
  pragma locking_mode = exclusive;
  pragma synchronous = off;
  pragma wal_autocheckpoint = 0;
  pragma foreign_keys = 0;
  pragma temp_store = memory`;

const checkpointBytes = 4 * 1024 * 1024;

export class PageFile {
  readonly path: string;
  readonly #pageSize: number;
  readonly #readSaved: () => Iterable<Page>;
  #sql: DatabaseSync | null = null;
  /** The frames of the WAL that were read. */
  #frames = 0;
  /** The inode, size and time of the closed file as this process left it; null if the file must be written again. */
  #stamp: string | null = null;

  constructor(path: string, pageSize: number, readSaved: () => Iterable<Page>) {
    this.path = path;
    this.#pageSize = pageSize;
    this.#readSaved = readSaved;
  }

  /** The connection changes after each checkpoint and each write of pages. */
  open(): DatabaseSync {
    if (this.#sql !== null) return this.#sql;
    this.#restore();
    this.#sql = new TableConnection(this.path);
    this.#frames = 0;
    this.#sql.exec(setUp);
    return this.#sql;
  }

  /** The pages of the transaction that has just committed. Call it after each commit. */
  takeCommit(): readonly Page[] {
    const { pages, frames } = readCommit(`${this.path}-wal`, this.#pageSize, this.#frames);
    this.#frames = frames;
    if (frames * this.#pageSize > checkpointBytes) this.checkpoint();
    return pages;
  }

  writePages(pages: Iterable<Page>): void {
    this.checkpoint();
    this.#write('r+', pages);
  }

  /** SQLite moves the WAL into the file when its last connection closes. */
  checkpoint(): void {
    if (this.#sql === null) return this.#restore();
    this.discard();
    if (existsSync(`${this.path}-wal`))
      throw new Error(`SQLite could not finish the checkpoint of ${this.path}`);
    this.#stamp = this.#readStamp();
  }

  /** Call it after a checkpoint. */
  *readPages(): Generator<Page> {
    const handle = openSync(this.path, 'r');
    try {
      for (let page = 1; ; page += 1) {
        const bytes = Buffer.alloc(this.#pageSize);
        if (readSync(handle, bytes) === 0) return;
        yield [page, bytes];
      }
    } finally {
      closeSync(handle);
    }
  }

  hashContents(): string {
    const hash = createHash('sha256');
    for (const [, bytes] of this.readPages()) hash.update(bytes);
    return hash.digest('hex');
  }

  /** The file may have changes that data.db lacks. Its next use writes it again. */
  discard(): void {
    const sql = this.#sql;
    this.#sql = this.#stamp = null;
    sql?.close();
  }

  /** Writes the file again from data.db, unless it is as this process left it. That also undoes the writes of other programs. */
  #restore(): void {
    if (this.#stamp !== null && this.#stamp === this.#readStamp()) return;
    for (const suffix of ['', '-wal', '-shm', '-journal']) rmSync(this.path + suffix, { force: true });
    this.#write('w', this.#readSaved());

    // A new store has no pages yet, and begins with an empty table of keys.
    if (statSync(this.path).size > 0) return;
    const empty = new DatabaseSync(this.path);
    try {
      empty.exec(`pragma page_size = ${this.#pageSize}; ${setUp}; pragma journal_mode = wal; ${kvSchema}`);
    } finally {
      empty.close();
    }
    this.#stamp = this.#readStamp();
  }

  #write(flags: 'w' | 'r+', pages: Iterable<Page>): void {
    this.#stamp = null;
    const handle = openSync(this.path, flags);
    try {
      for (const [page, bytes] of pages) {
        const written = writeSync(handle, bytes, 0, bytes.length, (page - 1) * this.#pageSize);
        if (written < bytes.length) throw new Error(`the disk of ${this.path} is full`);
      }
    } finally {
      closeSync(handle);
    }
    this.#stamp = this.#readStamp();
  }

  #readStamp(): string {
    const stats = statSync(this.path, { bigint: true, throwIfNoEntry: false });
    return `${stats?.ino}/${stats?.size}/${stats?.mtimeNs}/${existsSync(`${this.path}-wal`)}`;
  }
}
