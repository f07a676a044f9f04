/**
 * Reads SQLite's write-ahead log (sqlite.org/fileformat2.html, section 4) and its index in `-shm` (walformat.html), to find
 * the commits and their pages. A WAL is a header and then *frames*, each with one page. The byte offsets are:
 *
 *     header (32 bytes)           8: the page size     16 to 24: the salts
 *     frame (24 bytes + a page)   0: the page number   4: not 0 if the frame ends a commit   8 to 16: the salts
 *
 * If the third and the fifth frame end a commit, `commits` is [3, 5].
 */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { tryOr } from '../../lib/try-or.ts';

const headerBytes = 32;
const frameHeaderBytes = 24;

/** One generation of a WAL. Once all of it is in the database file, SQLite starts the next one with other salts. */
export interface Wal {
  readonly salts: string;
  readonly pageSize: number;
  /** For each commit, the number of frames up to its end. Frames after the last commit were never committed. */
  readonly commits: readonly number[];
}

/** Null when the file is missing or has no header. */
export function readWal(file: string): Wal | null {
  let handle: number;
  try {
    handle = openSync(file, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  try {
    const header = readAt(handle, 0, headerBytes);
    if (header === null) return null;
    const pageSize = header.readUInt32BE(8);
    const salts = header.toString('hex', 16, 24);
    const commits: number[] = [];
    const frameBytes = frameHeaderBytes + pageSize;
    const frames = Math.floor((fstatSync(handle).size - headerBytes) / frameBytes);
    for (let n = 0; n < frames; n += 1) {
      const frame = readAt(handle, headerBytes + n * frameBytes, frameHeaderBytes);
      if (frame === null || frame.toString('hex', 8, 16) !== salts) break;
      if (frame.readUInt32BE(4) !== 0) commits.push(n + 1);
    }
    return { salts, pageSize, commits };
  } finally {
    closeSync(handle);
  }
}

export type Page = readonly [page: number, bytes: Buffer];

/**
 * The pages of the commit after the first `from` frames, and the number of frames up to its end. A transaction that
 * changed nothing has no frames. The WAL must be in its first generation, and no other process may write to it.
 */
export function readCommit(
  file: string,
  pageSize: number,
  from: number,
): { readonly pages: readonly Page[]; readonly frames: number } {
  const frameBytes = frameHeaderBytes + pageSize;
  const pages = new Map<number, Buffer>();
  const handle = openSync(file, 'r');
  try {
    for (let frames = from + 1; ; frames += 1) {
      const frame = readAt(handle, headerBytes + (frames - 1) * frameBytes, frameBytes);
      // Frames without a commit are left over from a transaction that was rolled back.
      if (frame === null) return { pages: [], frames: from };
      pages.set(frame.readUInt32BE(0), frame.subarray(frameHeaderBytes));
      if (frame.readUInt32BE(4) !== 0) return { pages: [...pages], frames };
    }
  } finally {
    closeSync(handle);
  }
}

/** The first `length` bytes of each committed image of a database's first page, oldest first. No file changes. */
export function readFirstPages(database: string, length: number): readonly Buffer[] {
  const inDatabase = withOpenFile(database, (handle) => readAt(handle, 0, length));
  const wal = readWal(`${database}-wal`);
  const pages = inDatabase === null ? [] : [inDatabase];
  if (wal === null) return pages;
  return withOpenFile(`${database}-wal`, (handle) => {
    for (let n = 0; n < (wal.commits.at(-1) ?? 0); n += 1) {
      const frame = readAt(handle, bytesOfFrames(wal, n), frameHeaderBytes + length);
      if (frame?.readUInt32BE(0) === 1) pages.push(frame.subarray(frameHeaderBytes));
    }
    return pages;
  });
}

function withOpenFile<T>(file: string, read: (handle: number) => T): T {
  const handle = openSync(file, 'r');
  try {
    return read(handle);
  } finally {
    closeSync(handle);
  }
}

export function bytesOfFrames({ pageSize }: Wal, frames: number): number {
  return headerBytes + frames * (frameHeaderBytes + pageSize);
}

/**
 * The number of frames of this generation that survive a power failure because a checkpoint has fsynced them; 0 if
 * there was no checkpoint. The index can tell, because a checkpoint fsyncs the WAL before it writes to the database,
 * and the database before it updates the index.
 */
export function checkpointedFrames(shmFile: string, { salts }: Wal): number {
  // The header of the index has 136 bytes, with the salts at 32, `nBackfill` at 96 and `nBackfillAttempted` at 128.
  const index = tryOr(() => readFileSync(shmFile).subarray(0, 136), null);
  if (index === null) return 0;
  if (index.length < 136 || index.toString('hex', 32, 40) !== salts) return 0;
  const read = (at: number): number => (isLittleEndian ? index.readUInt32LE(at) : index.readUInt32BE(at));
  return Math.max(read(96), read(128));
}

/** The index has the byte order of the machine. */
const isLittleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;

function readAt(handle: number, at: number, length: number): Buffer | null {
  const bytes = Buffer.alloc(length);
  return readSync(handle, bytes, 0, length, at) === length ? bytes : null;
}
