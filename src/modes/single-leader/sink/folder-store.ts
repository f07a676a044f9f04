import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { lockFile } from '../../../cluster/state/dir-lock.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { decodeFileName, encodeFileName } from '../../../cluster/state/file-names.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import {
  hashOf,
  storeFailure,
  type DocumentKey,
  type DocumentSwap,
  type SinkStore,
  type StoreOpening,
} from './store.ts';

const lockName = '.replab-lock';
/** This folder has one file for each name that `fileName` replaces by a hash. The file contains the name. */
const namesFolder = '.names';

/**
 * A file system cannot change several files at once. So a swap first becomes a journal, by one rename, and after a
 * crash the next user of the store finishes it. Programs that read the files directly can see half of a transaction.
 * Nothing is forced to the disk, so this protects against the death of a process and not against a power failure.
 */
export function openFolderStore(
  dir: string,
  { withinMs, creates }: Omit<StoreOpening, 'ownFolder'>,
  target = dir,
): SinkStore {
  if (!creates && !existsSync(dir)) throw new ReplabError('no-such-store', { target });
  const explain = (error: unknown): ReplabError =>
    error instanceof ReplabError ? error : storeFailure(dir, (error as Error).message);
  try {
    claimFolder(dir);
  } catch (error) {
    throw explain(error);
  }
  const journal = join(dir, '.journal');

  const finishJournal = (): void => {
    if (!existsSync(journal)) return;
    for (const swap of JSON.parse(readFileSync(journal, 'utf8')) as DocumentSwap[]) {
      if (swap.after === null) rmSync(pathOf(dir, swap), { force: true });
      else writeDocument(dir, swap, swap.after);
    }
    rmSync(journal);
  };

  const locked = async <T>(work: () => T): Promise<T> => {
    const tryWork = (): { readonly result: T } | null => {
      using lock = lockFile(join(dir, lockName));
      if (lock === null) return null;
      finishJournal();
      return { result: work() };
    };
    try {
      const done = await pollUntil(tryWork, { pauseMs: 5, withinMs });
      if (done !== null) return done.result;
      throw storeFailure(dir, 'another process does not release its lock');
    } catch (error) {
      throw explain(error);
    }
  };

  return {
    read: (key) => locked(() => readText(pathOf(dir, key))),
    list: (only) =>
      locked(() =>
        (only === null ? namesIn(dir, null) : [only]).flatMap((collection) =>
          namesIn(dir, collection).flatMap((id) => {
            const text = readText(pathOf(dir, { collection, id }));
            return text === null ? [] : [{ collection, id, text }];
          }),
        ),
      ),
    swap: (swaps) =>
      locked(() => {
        if (swaps.some((swap) => readText(pathOf(dir, swap)) !== swap.before)) return false;
        // A name that the file system refuses has failed in the line above, so it cannot block the journal.
        replaceFile(dir, journal, JSON.stringify(swaps));
        finishJournal();
        return true;
      }),
    close() {},
  };
}

/** A mistyped path must not let rows overwrite the user's own files. */
function claimFolder(dir: string): void {
  if (existsSync(join(dir, lockName))) return;
  mkdirSync(dir, { recursive: true });
  const names = readdirSync(dir);
  if (names.length === 0 || names.includes(lockName)) return;
  const message = `${dir} contains other files. Name an empty folder, or one that does not exist.`;
  throw usageError('sink', message);
}

function writeDocument(dir: string, key: DocumentKey, text: string): void {
  for (const name of [key.collection, key.id])
    if (fileName(name).startsWith('~')) replaceFile(dir, join(dir, namesFolder, fileName(name)), name);
  replaceFile(dir, pathOf(dir, key), text);
}

function replaceFile(dir: string, path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(join(dir, '.next'), text);
  renameSync(join(dir, '.next'), path);
}

function readText(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

function pathOf(dir: string, { collection, id }: DocumentKey): string {
  return join(dir, fileName(collection), `${fileName(id)}.json`);
}

function fileName(name: string): string {
  const encoded = encodeFileName(name);
  // The name of a file has 1 to 255 bytes, including `.json`.
  return encoded !== '' && encoded.length <= 250 ? encoded : `~${hashOf(name)}`;
}

/** The ids in a collection, or the collections. It reverses `fileName`, and leaves out files that are not documents. */
function namesIn(dir: string, collection: string | null): readonly string[] {
  const [folder, ending] = collection === null ? [dir, ''] : [join(dir, fileName(collection)), '.json'];
  return (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((file) => file.name.endsWith(ending) && file.isDirectory() === (ending === ''))
    .map(({ name }) => name.slice(0, name.length - ending.length))
    .flatMap((name) => {
      if (name.startsWith('~')) return readText(join(dir, namesFolder, name)) ?? [];
      if (!/^(?:[a-z0-9_,@+-]|%[0-9a-f]{2})+$/.test(name)) return [];
      return decodeFileName(name);
    });
}
