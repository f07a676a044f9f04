/** Finds the installations of a database: those of the system first, and then those of `engines install`. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { isProgram } from '../control/is-program.ts';
import { findCacheRoot } from './cache-root.ts';
import { listPrograms, listVersionedDirs, readEnginePath } from './find-program.ts';
import type { Database, Installation, Product } from './kind.ts';

type Searchable = Pick<Database, 'name' | 'title' | 'packages' | 'variant' | 'search'>;

/** Contains a link such as `postgres-18.1` for each complete installation of `engines install`. */
export function findDownloadsDir(env: NodeJS.ProcessEnv): string {
  return join(findCacheRoot(env), 'engines');
}

export function listProducts(database: Searchable): readonly Product[] {
  return database.variant === undefined ? [database] : [database, database.variant];
}

/** Yields the default first. It runs each server to learn its version, so take only as many as you need. */
export async function* walkInstallations(
  database: Searchable,
  env: NodeJS.ProcessEnv,
  from: string = process.cwd(),
): AsyncGenerator<Installation> {
  const seen = new Set<string>();
  for (const server of walkServers(database, env, from)) {
    const file = realpathSync(server);
    if (seen.has(file)) continue;
    seen.add(file);
    const installation = await database.search.inspect(server, env);
    if (installation !== null) yield installation;
  }
}

export async function findDefaultInstallation(
  database: Searchable,
  env: NodeJS.ProcessEnv,
): Promise<Installation | null> {
  return (await walkInstallations(database, env).next()).value ?? null;
}

function* walkServers(database: Searchable, env: NodeJS.ProcessEnv, from: string): Generator<string> {
  const { names, versionedDirs, findInProject } = database.search;
  yield* listPrograms(names, env, listVersionedDirs(versionedDirs));
  const inProject = findInProject?.(from) ?? null;
  if (inProject !== null) yield inProject;
  if (readEnginePath(env) !== null) return;
  for (const { name } of listProducts(database))
    for (const dir of listVersionedDirs([join(findDownloadsDir(env), `${name}-*`)]))
      yield* names.map((one) => join(dir, one)).filter(isProgram);
}
