import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { lockFile } from '../../../control/dir-lock.ts';
import { ReplabError } from '../../../control/errors.ts';
import {
  storeFailure,
  type DocumentKey,
  type DocumentSwap,
  type SinkStore,
  type StoreOpening,
} from './store.ts';

const lockName = '.replab-lock';

/**
 * A file system cannot change several files at once. So a swap first becomes a journal, by one rename, and after a
 * crash the next user of the store finishes it. Programs that read the files directly can see half of a transaction.
 * Nothing is forced to the disk, so this protects against the death of a process and not against a power failure.
 */
export function openFolderStore(dir: string, { withinMs }: Pick<StoreOpening, 'withinMs'>): SinkStore {
  const journal = join(dir, '.journal');

  const finishJournal = (): void => {
    if (!existsSync(journal)) return;
    for (const swap of JSON.parse(readFileSync(journal, 'utf8')) as DocumentSwap[]) {
      if (swap.after === null) rmSync(pathOf(dir, swap), { force: true });
      else replaceFile(dir, pathOf(dir, swap), swap.after);
    }
    rmSync(journal);
  };

  const locked = async <T>(work: () => T): Promise<T> => {
    try {
      claimFolder(dir);
      for (const endMs = performance.now() + withinMs; performance.now() < endMs; await pause(5)) {
        const lock = lockFile(join(dir, lockName));
        if (lock === null) continue;
        try {
          finishJournal();
          return work();
        } finally {
          lock.release();
        }
      }
      throw storeFailure(dir, 'another process does not release its lock');
    } catch (error) {
      throw error instanceof ReplabError ? error : storeFailure(dir, (error as Error).message);
    }
  };

  return {
    read: (key) => locked(() => readText(pathOf(dir, key))),
    list: (only) =>
      locked(() =>
        (only === null ? namesIn(dir, '') : [only]).flatMap((collection) =>
          namesIn(join(dir, fileName(collection)), '.json').flatMap((id) => {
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
  throw new ReplabError('usage', { command: 'sink', message });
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

/** A name has no dot and no slash. `Bob` becomes `+bob`, because some file systems ignore the case of letters. */
function fileName(name: string): string {
  return name.replaceAll(/[^a-z0-9_,@-]/gu, (sign) =>
    /[A-Z]/.test(sign)
      ? `+${sign.toLowerCase()}`
      : Buffer.from(sign).toString('hex').replaceAll(/../g, '%$&'),
  );
}

/** The inverse of `fileName`, for the files of a folder. It leaves out files that are not documents. */
function namesIn(dir: string, ending: string): readonly string[] {
  return (existsSync(dir) ? readdirSync(dir, { withFileTypes: true }) : [])
    .filter((file) => file.name.endsWith(ending) && file.isDirectory() === (ending === ''))
    .map(({ name }) => name.slice(0, name.length - ending.length))
    .filter((name) => /^(?:[a-z0-9_,@+-]|%[0-9a-f]{2})+$/.test(name))
    .map((name) =>
      decodeURIComponent(name.replaceAll(/\+(.)/g, (_, letter: string) => letter.toUpperCase())),
    );
}
