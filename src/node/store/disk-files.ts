/**
 * Copies the files of a node's disk, and simulates a power failure on them. If a write-ahead log (WAL) has five commits, and
 * only the first three are known to be fsynced, the power failure truncates it after the third. A real one may lose less,
 * because kernels also write data back on their own, but never more.
 *
 * No process may write to the files: either none has the disk open, or that process is stopped. SQLite recovers from a copy
 * of such files as it does after a kill. `-shm` files are not copied, because SQLite builds this index again.
 */
import { constants } from 'node:fs';
import { copyFile, mkdir, open, readdir, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskId } from '../../replication/node-id.ts';
import { nodeFileName } from './disk-names.ts';
import { migrateDisk } from './migrations/migrate.ts';
import { renameDisk } from './node-file.ts';
import { corruptStore } from './store-error.ts';
import { bytesOfFrames, checkpointedFrames, readWal, type Wal } from './wal-file.ts';

/** All files of the disk, since its directory has no others. Throws when the directory does not exist. */
async function listFiles(dir: string): Promise<readonly string[]> {
  return (await readdir(dir)).filter((name) => !name.endsWith('-shm')).toSorted();
}

/**
 * The part of a disk that is known to be fsynced: for each WAL, by name, a number of frames. The `salts` change when SQLite
 * starts the WAL anew, and the number then no longer counts.
 */
export type Synced = Readonly<Record<string, { readonly salts: string; readonly frames: number }>>;

export const nothingSynced: Synced = {};

/** The commits that a power failure lost, and their size in the WAL. */
export interface LostUnsynced {
  readonly commits: number;
  readonly bytes: number;
}

/**
 * Copies a disk to `to`, replaces what is there, fsyncs the copy and returns its size in bytes. `as` is the id of the
 * copy; null keeps the id. A disk that was never opened is empty, and so is its copy.
 */
export async function copyDisk(from: string, to: string, as: DiskId | null): Promise<number> {
  const names = await listFiles(from);
  if (as !== null && names.length > 0 && !names.includes(nodeFileName)) {
    throw corruptStore(join(from, nodeFileName), 'it is missing, but other files of the disk exist');
  }
  await rm(to, { recursive: true, force: true });
  await mkdir(to, { recursive: true, mode: 0o700 });
  let bytes = 0;
  for (const name of names) {
    await copyFile(join(from, name), join(to, name), constants.COPYFILE_FICLONE);
    bytes += (await stat(join(to, name))).size;
    await syncFile(join(to, name));
  }

  if (as === null || names.length === 0) return bytes;
  // A saved disk may still have an older schema, because `up` skips one whose migration fails.
  migrateDisk(to);
  renameDisk(join(to, nodeFileName), as);
  return bytes;
}

/** Fsyncs all that is on a disk now, and returns how far that is. */
export async function syncDisk(dir: string): Promise<Synced> {
  const names = await listFiles(dir);
  // The WALs are read first. Later commits may be synced too, but that is not certain.
  const synced = readWals(dir, names).map(({ name, wal }) => {
    return [name, { salts: wal.salts, frames: wal.commits.at(-1) ?? 0 }] as const;
  });
  // A process that closes the store meanwhile deletes its WALs, but only after it has fsynced all of it to the
  // databases.
  for (const name of names) await syncFile(join(dir, name)).catch(ignoreMissing);
  return Object.fromEntries(synced);
}

/**
 * Simulates a power failure under durability `normal`. Copies the disk to `to` with the id `as`, and cuts each WAL
 * after the last frame that `syncDisk` or a checkpoint has fsynced. If nothing is lost, there is no copy.
 */
export async function loseUnsynced(
  { from, synced }: { readonly from: string; readonly synced: Synced },
  { to, as }: { readonly to: string; readonly as: DiskId },
): Promise<LostUnsynced> {
  const cuts = readWals(from, await listFiles(from)).flatMap(({ name, wal }) => {
    const syncedFrames = synced[name]?.salts === wal.salts ? synced[name].frames : 0;
    const shmFile = join(from, name.replace(/-wal$/, '-shm'));
    const keptFrames = Math.max(syncedFrames, checkpointedFrames(shmFile, wal));
    const lost = wal.commits.filter((frames) => frames > keptFrames);
    if (lost.length === 0) return [];
    const keptBytes = bytesOfFrames(wal, keptFrames);
    return { name, keptBytes, commits: lost.length, bytes: bytesOfFrames(wal, lost.at(-1)!) - keptBytes };
  });

  if (cuts.length === 0) return { commits: 0, bytes: 0 };
  await copyDisk(from, to, as);
  for (const { name, keptBytes } of cuts) {
    await truncate(join(to, name), keptBytes);
    await syncFile(join(to, name));
  }
  const sum = (of: 'commits' | 'bytes'): number => cuts.reduce((total, cut) => total + cut[of], 0);
  return { commits: sum('commits'), bytes: sum('bytes') };
}

/** Reads the WALs of the shards. That of node.db is left out, because every commit fsyncs it. */
function readWals(
  dir: string,
  names: readonly string[],
): readonly { readonly name: string; readonly wal: Wal }[] {
  return names
    .filter((name) => name.startsWith('data') && name.endsWith('-wal'))
    .flatMap((name) => {
      const wal = readWal(join(dir, name));
      return wal === null ? [] : { name, wal };
    });
}

async function syncFile(path: string): Promise<void> {
  await using handle = await open(path, 'r+');
  await handle.sync();
}

function ignoreMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
