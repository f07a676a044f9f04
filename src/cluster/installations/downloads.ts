/**
 * The servers that `engines install` has put into replab's cache. conda writes the path of an environment into its files,
 * so a finished one cannot be renamed. Each stays in its own folder of `builds/`, and counts only once a link such as
 * `postgres-18.1` leads to it.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { tryOr } from '../../lib/try-or.ts';
import { whyRootUnsafe } from '../state/trust.ts';
import { findCacheRoot } from '../state/cache-root.ts';
import { compareVersions } from '../servers/server-choice.ts';

export interface Download {
  readonly product: string;
  readonly version: string;
  readonly link: string;
  /** The real path of the environment. */
  readonly dir: string;
}

export function findDownloadsDir(env: NodeJS.ProcessEnv): string {
  return join(findCacheRoot(env), 'engines');
}

/** The newest first; null lists all products. A cache in which other users could plant a program counts as empty. */
export function listDownloads(product: string | null, env: NodeJS.ProcessEnv): readonly Download[] {
  const root = findDownloadsDir(env);
  if (!existsSync(root) || whyRootUnsafe(root) !== null) return [];
  return tryOr(() => readdirSync(root), [])
    .flatMap((name): readonly Download[] => {
      const [, linkedProduct, version] = /^(.+)-([\d.]+)$/.exec(name) ?? [];
      const link = join(root, name);
      const dir = tryOr(() => realpathSync(link), null);
      if (linkedProduct === undefined || dir === null) return [];
      if (product !== null && linkedProduct !== product) return [];
      return [{ product: linkedProduct, version: version!, link, dir }];
    })
    .toSorted(compareVersions);
}

export function isInDownload(path: string, { dir }: Download): boolean {
  return tryOr(() => realpathSync(path), path).startsWith(`${dir}/`);
}
