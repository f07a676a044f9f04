import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync, rmSync, statSync, writeSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { kvSchema } from '../kv-rows.ts';
import { readCommit, type Page } from '../wal-file.ts';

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

/**
 * pages.db, the database that a wal log copies. A node changes it in one of two ways: SQLite commits a transaction, and
 * the node reads the pages from the WAL; or the node closes SQLite, and writes pages that it has received.
 */
export class PageFile {
  readonly path: string;
  readonly #pageSize: number;
  readonly #readSaved: () => Iterable<Page>;
  #sql: DatabaseSync | null = null;
  /** The frames of the WAL that were read. */
  #frames = 0;
  /** The state in which this process left the closed file; null if the file must be written again. */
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
    this.#sql = new DatabaseSync(this.path);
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

  /** This also undoes the writes of other programs. */
  #restore(): void {
    if (this.#stamp !== null && this.#stamp === this.#readStamp()) return;
    for (const suffix of ['', '-wal', '-shm', '-journal']) rmSync(this.path + suffix, { force: true });
    this.#write('w', this.#readSaved());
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
