/**
 * Creates the data directory of a new server. The installer of an engine, such as `initdb`, is slow, so it runs once for all
 * clusters. Its result is cached as an *image*, a copy of the directory's files, and later servers get a copy of that image.
 * A cache that fails never fails a start.
 */
import { createHash } from 'node:crypto';
import { release } from 'node:os';
import { basename } from 'node:path';
import { readDirImage, writeDirImage, type DirImage, type ImageTarget } from './dir-image.ts';
import { buildEngineEnv, stampFile } from '../process/find-program.ts';
import { cacheImage, readCachedImage } from './image-cache.ts';
import type { Installation } from '../kind.ts';

/** The tool of an engine that creates a data directory, such as `initdb`. */
export interface DataInstaller {
  /** The directory, which exists and is empty. */
  readonly data: string;
  /** All that shapes the result, besides the programs of the engine and the system's libraries. */
  readonly inputs: readonly string[];
  /** Other clusters get the result too, so it must have no password. Set passwords afterwards. */
  run(): Promise<unknown>;
  /** Gives a copy an identity of its own. Null: it cannot, and the tool has to run. */
  renew?(image: DirImage): DirImage | null;
}

/** Nodes that start together share one image. */
const underWay = new Map<string, Promise<DirImage>>();

export async function installData(
  node: ImageTarget & { readonly installation: Installation },
  installer: DataInstaller,
): Promise<void> {
  const name = nameImage(node.installation, installer.inputs);

  // Another node is getting this image right now. That fails if the node is killed.
  const shared = underWay.get(name);
  if (shared !== undefined) return await fill(node, installer, await shared.catch(() => null));

  const cached = readCachedImage(name);
  const image = cached ? Promise.resolve(cached) : installer.run().then(() => readDirImage(installer.data));
  underWay.set(name, image);
  try {
    if (cached) await fill(node, installer, cached);
    else await cacheImage(name, await image);
  } finally {
    underWay.delete(name);
  }
}

/** Writes a copy of the image. Without a usable image, it runs the installer. */
async function fill(node: ImageTarget, installer: DataInstaller, image: DirImage | null): Promise<void> {
  const copy = image !== null && installer.renew !== undefined ? installer.renew(image) : image;
  if (copy === null) await installer.run();
  else await writeDirImage(node, installer.data, copy);
}

/** The key in the cache. It changes with everything that could change the installer's result. */
function nameImage({ server, version, programs }: Installation, inputs: readonly string[]): string {
  // Linux rewrites the last file with each upgrade of a library.
  const files = [server, ...Object.values(programs), '/etc/ld.so.cache'].map(stampFile);
  const { PATH: _, ...env } = buildEngineEnv();
  const key = JSON.stringify([files, env, release(), process.getuid?.(), inputs]);
  return `${basename(server)}-${version}-${createHash('sha256').update(key).digest('hex').slice(0, 16)}`;
}
