import { lstatSync } from 'node:fs';
import { constants, copyFile, cp } from 'node:fs/promises';
import { awaitAll } from '../../../lib/await-all.ts';

/**
 * Without this mode, Node.js truncates the new file, and ext4 then writes the copy to the disk at once. Deleting it
 * takes up to 50 times as long.
 */
export const newFileCopyMode: number = constants.COPYFILE_EXCL;

/** Node.js has four threads for files, and one stays free for other work. */
const copiesAtOnce = 3;

/**
 * Copies a directory, and returns the number of bytes. `cp` makes only the folders and links, because it would copy
 * the thousands of files of a database one by one, with several calls for each.
 */
export async function copyFiles(from: string, to: string): Promise<number> {
  const files: (readonly [original: string, copy: string])[] = [];
  let bytes = 0;
  const filter = (original: string, copy: string): boolean => {
    const entry = lstatSync(original);
    // A socket or a named pipe belongs to a running process, and cannot be copied.
    if (!entry.isFile()) return !entry.isSocket() && !entry.isFIFO();
    files.push([original, copy]);
    bytes += entry.size;
    return false;
  };
  // Without `verbatimSymlinks`, a relative link would point into the original, which may be removed.
  await cp(from, to, { recursive: true, filter, verbatimSymlinks: true });

  // The workers share one iterator, so each takes the next file that no other has taken.
  const uncopied = files.values();
  const runWorker = async (): Promise<void> => {
    for (const [original, copy] of uncopied) await copyFile(original, copy, newFileCopyMode);
  };
  await awaitAll(Array.from({ length: copiesAtOnce }, runWorker));
  return bytes;
}
