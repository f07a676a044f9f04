/**
 * Finds the installed servers of a database, such as all `postgres` programs on this machine. The first one found is the
 * default. The order is: the server that last ran the cluster (`lastUsed`), those of the system, one in the user's project,
 * and those of `engines install`. With REPLAB_ENGINE_PATH, its folders replace those of the system, and the first and last
 * steps are skipped.
 */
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

/** It runs each server to learn its version, so take only as many as you need. */
async function* walkInstallations(
  database: Searchable,
  env: NodeJS.ProcessEnv,
  lastUsed?: string,
): AsyncGenerator<Installation, void> {
  const visitedPaths = new Set<string>();
  for (const server of walkServers(database, env, lastUsed)) {
    if (!isProgram(server) || visitedPaths.has(realpathSync(server))) continue;
    visitedPaths.add(realpathSync(server));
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
  for await (const installation of walkInstallations(database, env)) all.push(installation);
  return all;
}

/** Takes `lastUsed` if that fits. Otherwise `postgres@16` gets the newest 16.x, and a bare `postgres` the first found. */
export async function chooseInstallation(
  database: Database,
  env: NodeJS.ProcessEnv,
  choice: ServerChoice,
  lastUsed?: string,
  accepts?: (installation: Installation) => boolean | Promise<boolean>,
): Promise<Installation | null> {
  const fitting: Installation[] = [];
  for await (const installation of walkInstallations(database, env, lastUsed)) {
    if (!includesChoice(database, choice, nameInstallation(database, installation))) continue;
    if ((await accepts?.(installation)) === false) continue;
    if (choice.version === null || installation.server === lastUsed) return installation;
    fitting.push(installation);
  }
  return fitting.toSorted(compareVersions)[0] ?? null;
}

function* walkServers(database: Searchable, env: NodeJS.ProcessEnv, lastUsed?: string): Generator<string> {
  const { names, versionedDirs, findInProject } = database.search;
  const looksEverywhere = readEnginePath(env) === null;
  if (lastUsed !== undefined && looksEverywhere) yield lastUsed;
  yield* listPrograms(names, env, listVersionedDirs(versionedDirs));
  // A cluster that `down --keep` has kept may come from another project, so the search also starts at its last server.
  for (const from of lastUsed === undefined ? ['.'] : [lastUsed, '.']) {
    const inProject = findInProject?.(resolve(from)) ?? null;
    if (inProject !== null) yield inProject;
  }
  if (!looksEverywhere) return;
  for (const product of listProducts(database))
    for (const { dir } of listDownloads(product.name, env))
      yield* names.map((name) => join(dir, 'bin', name));
}
