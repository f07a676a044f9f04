import { unreachable } from '../../lib/assert.ts';
import { messageOf } from '../../lib/text.ts';

/**
 * Why a store cannot be opened.
 * - `foreign-store`: the files are not replab's, or belong to another disk.
 * - `corrupt`: the files are replab's, but damaged or in contradiction to each other, such as node.db without data.db. The
 *   store repairs nothing, so the node needs an empty disk (`kill --wipe`, `start`).
 * - `unwritable`: the directory or a file cannot be created, read or written.
 * - `newer-schema`, `older-schema`: a later or an earlier replab wrote them, and this one cannot read them.
 * - `locked`: another process has the store open.
 */
export type StoreErrorCode =
  | 'foreign-store'
  | 'corrupt'
  | 'unwritable'
  | 'newer-schema'
  | 'older-schema'
  | 'locked';

/** `message` says what is wrong. The command adds what to do, since that depends on whether the cluster is up. */
export class StoreError extends Error {
  override name = 'StoreError';
  readonly code: StoreErrorCode;

  constructor(code: StoreErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.code = code;
  }
}

/** Turns an error of SQLite or of the file system into a `StoreError` about `file`. Returns other errors unchanged. */
export function toStoreError(error: unknown, file: string): unknown {
  const why = messageOf(error);
  const kind = kindOf(error);
  if (kind === null) return error;
  switch (kind) {
    case 'locked':
      return new StoreError('locked', `Another process has ${file} open. Stop that node first.`, error);
    case 'corrupt':
      return new StoreError('corrupt', `${file} is damaged (${why}).`, error);
    case 'foreign':
      return new StoreError(
        'foreign-store',
        `${file} is not an SQLite database, so it is not replab's.`,
        error,
      );
    case 'unwritable':
      return new StoreError(
        'unwritable',
        `${file} cannot be written (${why}). Check its permissions and the free space.`,
        error,
      );
    default:
      return unreachable(kind);
  }
}

type ErrorKind = 'locked' | 'corrupt' | 'foreign' | 'unwritable';

/** SQLite's primary result codes (sqlite.org/rescode.html), and the errno names of a failed mkdir. */
const errorKinds: Readonly<Record<string | number, ErrorKind>> = {
  3: 'unwritable', // PERM
  5: 'locked', // BUSY
  8: 'unwritable', // READONLY
  10: 'unwritable', // IOERR
  11: 'corrupt', // CORRUPT
  13: 'unwritable', // FULL
  14: 'unwritable', // CANTOPEN
  26: 'foreign', // NOTADB
  EACCES: 'unwritable',
  EEXIST: 'unwritable',
  ENOSPC: 'unwritable',
  ENOTDIR: 'unwritable',
  EPERM: 'unwritable',
  EROFS: 'unwritable',
};

function kindOf(error: unknown): ErrorKind | null {
  if (!(error instanceof Error)) return null;
  const { errcode, code } = error as { errcode?: number; code?: string };
  const name = errcode === undefined ? code : errcode & 0xff;
  return name === undefined ? null : (errorKinds[name] ?? null);
}

export function foreignStore(file: string, why: string): StoreError {
  return new StoreError('foreign-store', `${file} ${why}.`);
}

export function corruptStore(file: string, why: string): StoreError {
  return new StoreError('corrupt', `${file} is damaged: ${why}.`);
}
