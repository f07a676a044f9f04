/**
 * Keeps images of directories in the user's cache. Each is one file that begins with a checksum and appears by a rename,
 * so no lock and no sync is needed. A cache that cannot be used is like an empty one.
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

/** The drafts of killed processes count too, so they leave in their turn. */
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

/** Throws unless only this user can have written there: an image decides who may log in. */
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

/** `serialize` writes an object only once, and the three databases of a new PostgreSQL have the same files. */
function shareEqualFiles(image: DirImage): DirImage {
  const seen = new Map<number, Buffer>();
  const share = (bytes: Buffer): Buffer => {
    const sum = crc32(bytes);
    if (seen.get(sum)?.equals(bytes) !== true) seen.set(sum, bytes);
    return seen.get(sum)!;
  };
  return new Map([...image].map(([name, bytes]) => [name, bytes && share(bytes)]));
}
