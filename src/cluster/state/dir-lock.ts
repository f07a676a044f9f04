import { closeSync, openSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { stateFileError } from '../control/errors/errors.ts';
import { paths } from './state-dir.ts';
import { tryOr } from '../../lib/try-or.ts';

/** Keep a reference until `release`: garbage collection closes the file, and that ends the lock. */
export interface DirLock extends Disposable {
  /**
   * False once the locked directory has been removed, replaced or renamed. Another process may then use the same path,
   * so do not change or remove anything there, not even the socket's file.
   */
  isOurs(): boolean;
  release(): void;
}

/**
 * Locks a cluster's directory for writing. It is a lock of the kernel: it ends with the process that holds it, so it is
 * never stale. A lock file with a pid can go stale, and replacing it is a race. Node has no flock(2), so SQLite takes the
 * lock on an empty file. Null: another process holds the lock.
 */
export function lockDir(dir: string): DirLock | null {
  return lockFile(paths.lock(dir));
}

/** Locks a single file in the same way, and creates it if necessary. */
export function lockFile(path: string): DirLock | null {
  try {
    return takeLock(path);
  } catch (error) {
    throw stateFileError(dirname(path), error);
  }
}

function takeLock(path: string): DirLock | null {
  for (;;) {
    closeSync(openSync(path, 'a', 0o600));
    const before = inodeOf(path);
    const db = new DatabaseSync(path, { timeout: 0 });
    try {
      // Nothing is ever written to this database, so it needs no journal file.
      db.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    } catch (error) {
      db.close();
      if ((error as { errcode?: number }).errcode === sqliteBusy) return null;
      throw error;
    }
    // Since the file was opened, its last holder may have removed the directory, and another process may have made a
    // new one.
    if (before !== null && before === inodeOf(path)) {
      const release = (): void => db.close();
      return { isOurs: () => isSameFile(before, path), release, [Symbol.dispose]: release };
    }
    db.close();
  }
}

const sqliteBusy = 5;

/** The inode identifies the file: the locked file is open, so no other file can get the same inode. */
function isSameFile(inode: string, path: string): boolean {
  // An error of the file system does not mean that the directory was replaced.
  return tryOr(() => inodeOf(path) === inode, true);
}

function inodeOf(path: string): string | null {
  const stat = statSync(path, { throwIfNoEntry: false, bigint: true });
  return stat === undefined ? null : `${stat.dev}:${stat.ino}`;
}
