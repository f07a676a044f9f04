import type { ErrorCode } from '../../control/errors/error-table.ts';
import { ReplabError, stateFileError } from '../../control/errors/errors.ts';
import { StoreError, type StoreErrorCode } from '../../../node/store/store-error.ts';

interface DiskFacts {
  readonly cluster: string;
  readonly node: string;
  /** The file or folder that could not be written. */
  readonly path: string;
}

/** SQLITE_FULL, and SQLITE_IOERR_SHMSIZE: with no space at all, even the index of a WAL cannot be made. */
const sqliteFull: readonly unknown[] = [13, 4874];

export function codeOfStoreError(
  code: StoreErrorCode,
): Extract<ErrorCode, 'state-newer' | 'state-older' | 'store-unusable'> {
  if (code === 'newer-schema') return 'state-newer';
  return code === 'older-schema' ? 'state-older' : 'store-unusable';
}

/** Turns an error of the store or the file system into a `ReplabError`. Returns other errors unchanged. */
export function toDiskError(error: unknown, { path, ...facts }: DiskFacts): unknown {
  if (error instanceof StoreError) {
    const { errcode } = (error.cause ?? {}) as { readonly errcode?: number };
    const code = sqliteFull.includes(errcode) ? 'disk-full' : codeOfStoreError(error.code);
    return new ReplabError(code, { ...facts, path, detail: error.message }, { cause: error });
  }
  const isFromSystem = error instanceof Error && 'syscall' in error;
  return isFromSystem ? stateFileError(path, error) : error;
}
