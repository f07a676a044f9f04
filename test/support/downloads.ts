import { mkdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findDownloadsDir, listDownloads } from '../../src/cluster/installations/downloads.ts';

/** Lets the cache that `env` names run the user's servers of `engines install`. With links of its own, it cannot remove one. */
export function linkDownloads(env: NodeJS.ProcessEnv): void {
  const dir = findDownloadsDir(env);
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  for (const download of listDownloads(null, process.env))
    symlinkSync(download.dir, join(dir, basename(download.link)));
}
