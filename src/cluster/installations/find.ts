/** Finds the installations of a database: those of the system first, and then those of `engines install`. */
import { realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isProgram } from '../os/is-program.ts';
import { listDownloads } from './downloads.ts';
import { listPrograms, listVersionedDirs, readEnginePath } from '../servers/process/find-program.ts';
import type { Database, Installation } from '../servers/kind.ts';
import {
  compareVersions,
  includesChoice,
  listProducts,
  nameInstallation,
  type ServerChoice,
} from '../servers/server-choice.ts';

type Searchable = Omit<Database, 'find'>;

/**
 * Yields the default first, or else `last`, the server of a kept cluster. It runs each server to learn its version, so
 * take only as many as you need.
 */
async function* walkInstallations(
  database: Searchable,
  env: NodeJS.ProcessEnv,
  last?: string,
): AsyncGenerator<Installation, void> {
  const seen = new Set<string>();
  for (const server of walkServers(database, env, last)) {
    if (!isProgram(server) || seen.has(realpathSync(server))) continue;
    seen.add(realpathSync(server));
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

/** The default comes first. */
export async function findInstallations(
  database: Database,
  env: NodeJS.ProcessEnv,
): Promise<readonly Installation[]> {
  const all: Installation[] = [];
  for await (const one of walkInstallations(database, env)) all.push(one);
  return all;
}

/** Takes `last` if that fits. Otherwise a version gets the newest that fits, and a bare name the first. */
export async function chooseInstallation(
  database: Database,
  env: NodeJS.ProcessEnv,
  choice: ServerChoice,
  last?: string,
  accepts?: (installation: Installation) => boolean | Promise<boolean>,
): Promise<Installation | null> {
  const fitting: Installation[] = [];
  for await (const one of walkInstallations(database, env, last)) {
    if (!includesChoice(database, choice, nameInstallation(database, one))) continue;
    if ((await accepts?.(one)) === false) continue;
    if (choice.version === null || one.server === last) return one;
    fitting.push(one);
  }
  return fitting.toSorted(compareVersions)[0] ?? null;
}

function* walkServers(database: Searchable, env: NodeJS.ProcessEnv, last?: string): Generator<string> {
  const { names, versionedDirs, findInProject } = database.search;
  const looksEverywhere = readEnginePath(env) === null;
  if (last !== undefined && looksEverywhere) yield last;
  yield* listPrograms(names, env, listVersionedDirs(versionedDirs));
  // A kept cluster may come from another project.
  for (const from of last === undefined ? ['.'] : [last, '.']) {
    const inProject = findInProject?.(resolve(from)) ?? null;
    if (inProject !== null) yield inProject;
  }
  if (!looksEverywhere) return;
  for (const product of listProducts(database))
    for (const { dir } of listDownloads(product.name, env))
      yield* names.map((name) => join(dir, 'bin', name));
}
