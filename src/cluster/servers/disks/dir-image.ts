import { chownSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ServerNode } from '../server.ts';

/** A small directory in memory: the bytes of each file by its relative path. Null stands for a folder, which precedes its files. */
export type DirImage = ReadonlyMap<string, Buffer | null>;

export type ImageTarget = Pick<ServerNode, 'dir' | 'durability' | 'signal'>;

/** Synchronous file calls are far faster than the thread pool. They yield to the event loop after this many files. */
const filesPerTurn = 32;

/** No program may write in the directory meanwhile. */
export async function readDirImage(dir: string): Promise<DirImage> {
  const image = new Map<string, Buffer | null>();
  for (const entry of readdirSync(dir, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    image.set(relative(dir, path), entry.isDirectory() ? null : readFileSync(path));
    if (image.size % filesPerTurn === 0) await nextTurn();
  }
  return image;
}

/** Fills `to`, an empty directory on the disk of a node. The files get the owner of that disk. */
export async function writeDirImage(node: ImageTarget, to: string, image: DirImage): Promise<void> {
  const { uid, gid } = statSync(node.dir);
  const isForOther = process.getuid?.() === 0 && uid !== 0;
  const written = [to];
  for (const [name, bytes] of image) {
    node.signal.throwIfAborted();
    const path = join(to, name);
    if (bytes === null) mkdirSync(path, { mode: 0o700 });
    else writeFileSync(path, bytes, { mode: 0o600, flag: 'wx' });
    if (isForOther) chownSync(path, uid, gid);
    if (written.push(path) % filesPerTurn === 0) await nextTurn();
  }
  if (node.durability !== 'full') return;
  while (written.length > 0) await Promise.all(written.splice(-filesPerTurn).map(syncPath));
}

async function syncPath(path: string): Promise<void> {
  await using file = await open(path);
  await file.sync();
}
