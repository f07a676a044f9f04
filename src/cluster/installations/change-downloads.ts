/**
 * `replab engines install` and `remove`: adds and removes database servers in replab's cache.
 *
 * A download builds a conda environment in a folder such as `builds/postgres-1a2b3c4d`, and counts only once the link
 * `postgres-18.1` leads there. One lock covers all changes, and its holder deletes each folder without a link. So an
 * interrupted download leaves nothing in use.
 */
import { mkdirSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { lockFile, type DirLock } from '../state/dir-lock.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isProgram } from '../os/is-program.ts';
import { pollUntil } from '../os/poll.ts';
import { randomHex } from '../os/random-hex.ts';
import { removeTree } from '../state/state-dir.ts';
import { whyRootUnsafe } from '../state/trust.ts';
import { openCacheDir } from '../state/cache-root.ts';
import { createEnvironment, requireInstaller, type DownloadWatch } from './conda.ts';
import { findDownloadsDir, listDownloads, type Download } from './downloads.ts';
import type { Database, Installation } from '../servers/kind.ts';
import { hasDownload, listInstallFacts } from './require-engine.ts';
import { findProduct, includesChoice, type ServerChoice } from '../servers/server-choice.ts';

export interface Installed {
  readonly installation: Installation;
  /** False if the cache had this version before. */
  readonly changed: boolean;
}

/** A version that the cache has needs no network. Without a version, it asks conda-forge for the newest. */
export async function addDownload(
  database: Database,
  choice: ServerChoice,
  env: NodeJS.ProcessEnv,
  watch: DownloadWatch,
): Promise<Installed> {
  const product = findProduct(database, choice.product);
  const { version } = choice;
  const refuse = (detail: string | null): ReplabError =>
    new ReplabError('no-package', { ...listInstallFacts(database, choice, env), download: null, detail });
  if (product.packages.conda === undefined) throw refuse(null);
  const findPresent = async (wanted: string): Promise<Installed | null> => {
    for (const download of listDownloads(product.name, env)) {
      if (!includesChoice(database, { ...choice, version: wanted }, download)) continue;
      const installation = await inspectEnvironment(database, download.dir, env);
      if (installation !== null) return { installation, changed: false };
    }
    return null;
  };

  return await changeDownloads(env, watch, async (builds) => {
    const present = version === null ? null : await findPresent(version);
    if (present !== null) return present;
    if (!hasDownload(product.packages, env)) throw refuse('It builds this server only for x86-64');

    // Create the environment.
    const prefix = join(builds, `${product.name}-${randomHex(4)}`);
    const job = { installer: requireInstaller(env), product, version, prefix, scratch: `${prefix}-archives` };
    mkdirSync(job.scratch);
    const whyNoPackage = await createEnvironment(job, env, watch);
    if (whyNoPackage !== null) throw refuse(whyNoPackage);

    // Check that the server runs, also without the downloaded archives.
    removeTree(job.scratch);
    const installation = await inspectEnvironment(database, prefix, env);
    if (installation === null) {
      const detail = 'The server of its package does not run on this machine, or lacks a tool';
      throw new ReplabError('install-failed', { database: product.title, detail });
    }

    // Publish it, unless the newest version has turned out to be one that the cache has.
    const duplicate = await findPresent(installation.version);
    if (duplicate !== null) return duplicate;
    watch.signal.throwIfAborted();
    const link = join(findDownloadsDir(env), `${product.name}-${installation.version}`);
    // A link of this name can only lead to a damaged environment.
    rmSync(link, { force: true });
    symlinkSync(join(basename(builds), basename(prefix)), link);
    return { installation, changed: true };
  });
}

/** `refuseUsed` throws if a cluster uses the server. It runs under the lock, because a cluster may start until then. */
export async function removeDownload(
  { link }: Download,
  env: NodeJS.ProcessEnv,
  watch: DownloadWatch,
  refuseUsed: () => Promise<void>,
): Promise<void> {
  await changeDownloads(env, watch, async () => {
    await refuseUsed();
    rmSync(link, { force: true });
  });
}

async function inspectEnvironment(
  { search }: Database,
  dir: string,
  env: NodeJS.ProcessEnv,
): Promise<Installation | null> {
  const server = search.names.map((name) => join(dir, 'bin', name)).find(isProgram);
  return server === undefined ? null : await search.inspect(server, env);
}

/** One change runs at a time. So each folder without a link is a leftover, also that of a killed process. */
async function changeDownloads<T>(
  env: NodeJS.ProcessEnv,
  { signal, progress }: DownloadWatch,
  change: (builds: string) => Promise<T>,
): Promise<T> {
  openCacheDir(findDownloadsDir(env), (path) => whyRootUnsafe(path)?.detail ?? null);
  const root = realpathSync(findDownloadsDir(env));
  const builds = join(root, 'builds');
  const tryLock = (round: number): DirLock | null => {
    if (round === 2) progress('waiting for another `replab engines install`');
    return lockFile(join(root, 'lock'));
  };
  const lock = (await pollUntil(tryLock, { pauseMs: 100, signal }))!;
  const removeLeftovers = (): void => {
    const linked = new Set(listDownloads(null, env).map(({ dir }) => dir));
    for (const name of readdirSync(builds))
      if (!linked.has(join(builds, name))) removeTree(join(builds, name));
  };
  try {
    mkdirSync(builds, { recursive: true });
    removeLeftovers();
    try {
      return await change(builds);
    } finally {
      removeLeftovers();
    }
  } finally {
    lock.release();
  }
}
