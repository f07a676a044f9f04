/**
 * Caches new data directories, such as the result of `initdb`, for later clusters. Each is stored as one file, its
 * image. That begins with a checksum, and is written as a draft and then renamed, so it needs no lock and no fsync.
 * A cache that cannot be used is like an empty one.
 */
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { tryOr } from '../../../lib/try-or.ts';
import { whyNotPrivate } from '../../state/trust.ts';
import { findCacheRoot, openCacheDir } from '../../state/cache-root.ts';
import type { DirImage } from './dir-image.ts';

/** Drafts that killed processes have left count too, so they are evicted like old images. */
const maxFiles = 6;
const sumBytes = 4;

export function readCachedImage(name: string): DirImage | null {
  return tryOr(() => {
    const path = join(openCache(), name);
    const file = readFileSync(path);
    const body = file.subarray(sumBytes);
    if (file.readUInt32BE() !== crc32(body)) return null;
    tryOr(() => utimesSync(path, new Date(), new Date()), undefined);
    return deserialize(body) as DirImage;
  }, null);
}

export async function cacheImage(name: string, image: DirImage): Promise<void> {
  try {
    const cache = openCache();
    await makeRoom(cache);
    const [sum, body] = [Buffer.alloc(sumBytes), serialize(shareEqualFiles(image))];
    sum.writeUInt32BE(crc32(body));
    const draft = join(cache, `draft-${randomUUID()}`);
    try {
      await writeFile(draft, [sum, body], { mode: 0o600, flag: 'wx' });
      await rename(draft, join(cache, name));
    } finally {
      await rm(draft, { force: true });
    }
  } catch (error) {
    console.error('The new data directory is not cached.', error);
  }
}

/** Throws if another user could have written there, because a data directory decides who may log in to its server. */
function openCache(): string {
  const cache = join(findCacheRoot(process.env), 'data');
  openCacheDir(cache, whyNotPrivate);
  return cache;
}

/** Removes the files that have not been used for the longest time. */
async function makeRoom(cache: string): Promise<void> {
  const files = readdirSync(cache)
    .map((name) => join(cache, name))
    .map((path) => ({ path, usedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.usedMs - a.usedMs);
  for (const { path } of files.slice(maxFiles - 1)) await rm(path, { force: true });
}

/** Gives equal files one buffer, which `serialize` writes once. The three databases of a new PostgreSQL have many. */
function shareEqualFiles(image: DirImage): DirImage {
  const seen = new Map<number, Buffer>();
  const share = (bytes: Buffer): Buffer => {
    const sum = crc32(bytes);
    if (seen.get(sum)?.equals(bytes) !== true) seen.set(sum, bytes);
    return seen.get(sum)!;
  };
  return new Map([...image].map(([name, bytes]) => [name, bytes && share(bytes)]));
}
