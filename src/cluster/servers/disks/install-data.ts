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
  /** Other clusters get the result too, so it must have no password. */
  run(): Promise<unknown>;
  /** Gives a copy an identity of its own. Null: it cannot, and the tool has to run. */
  renew?(image: DirImage): DirImage | null;
}

/** Nodes that start together share one image. */
const underWay = new Map<string, Promise<DirImage>>();

/** Creates the data of a new server. The installer runs only if the cache lacks its result. */
export async function installData(
  node: ImageTarget & { readonly installation: Installation },
  installer: DataInstaller,
): Promise<void> {
  const name = nameImage(node.installation, installer.inputs);
  const shared = underWay.get(name);
  // The other node may have been killed.
  if (shared !== undefined) return await fill(node, installer, await shared.catch(() => null));
  const cached = readCachedImage(name);
  const image = cached ? Promise.resolve(cached) : installer.run().then(() => readDirImage(installer.data));
  underWay.set(name, image);
  try {
    await (cached ? fill(node, installer, cached) : cacheImage(name, await image));
  } finally {
    underWay.delete(name);
  }
}

async function fill(node: ImageTarget, installer: DataInstaller, image: DirImage | null): Promise<void> {
  const own = image !== null && installer.renew !== undefined ? installer.renew(image) : image;
  await (own === null ? installer.run() : writeDirImage(node, installer.data, own));
}

function nameImage({ server, version, programs }: Installation, inputs: readonly string[]): string {
  // Linux rewrites the last file with each upgrade of a library.
  const files = [server, ...Object.values(programs), '/etc/ld.so.cache'].map(stampFile);
  const { PATH: _, ...env } = buildEngineEnv();
  const key = JSON.stringify([files, env, release(), process.getuid?.(), inputs]);
  return `${basename(server)}-${version}-${createHash('sha256').update(key).digest('hex').slice(0, 16)}`;
}
