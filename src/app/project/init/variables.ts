/** Finds the entries of `env`, from the names in the project's `.env` files, their templates, Compose and the framework. */
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import type { EngineRow } from '../../../engines/engine-row.ts';
import { guessedSource, listDefaultNames, mapStoreVariables, mapVariables } from '../database-variables.ts';
import { listEnvFiles, readEnvFile, type ProjectVariable } from '../env-files.ts';
import type { FoundFramework } from './frameworks.ts';
import type { Detected, Project } from './project.ts';
import { parseImage, type ServiceTiers } from './stores.ts';

/** It selects the driver, as DB_CONNECTION does in Laravel. */
const driverVariable = /^db$|(?:db|database)_(?:connection|type|engine|driver|dialect|client)$/i;

/** A stand-in without words of its own, so that only names such as DB_HOST match. */
export const anySqlEngine: EngineRow = {
  ...findEngineOf('postgres'),
  variables: { url: 'DATABASE_URL', words: [] },
};

/** The user's own files come first, because the first address of a name decides its form. */
export function listProjectVariables(
  project: Project,
  tiers: ServiceTiers,
  frameworks: readonly FoundFramework[],
): readonly ProjectVariable[] {
  const { loaded, examples } = listEnvFiles('.', true);
  const variables = [...loaded, ...examples].flatMap((path) => readEnvFile(path, project.warnOfSkippedFile));

  // The variables of a database's own container configure that server, and no program reads them.
  for (const service of tiers.flat())
    if (parseImage(service) === null) variables.push(...service.environment);

  for (const { marker, configs, variables: names = [] } of frameworks) {
    variables.push(...names.map((name) => ({ name, value: '', source: marker })));
    // `env("DB_HOST")`, or `process.env.DB_HOST`.
    for (const [source, text] of configs)
      for (const [, name] of text.matchAll(/(?:["']|\benv\.)([A-Z][A-Z\d_]+)\b/g))
        variables.push({ name: name!, value: '', source });
  }
  return variables.filter(({ name }) => /^[a-z_]\w*$/i.test(name) && !name.startsWith('REPLAB_'));
}

/** Until the user has chosen an engine, only the names that suit each SQL engine get entries, such as DB_HOST. */
export function detectEnv(
  project: Project,
  variables: readonly ProjectVariable[],
  chosen: Readonly<Record<'main' | 'second', EngineRow | undefined>>,
  frameworks: readonly FoundFramework[],
): readonly Detected[] {
  const main = chosen.main ?? anySqlEngine;
  const stores = chosen.second === undefined ? [main] : [main, chosen.second];
  const entries = new Map<string, Detected>();
  const add = (name: string, which: string, source: string): void =>
    void entries.set(name, { key: 'env', value: `${name}=${which}`, source });

  for (const { marker, schemes } of frameworks) {
    const scheme = chosen.main && schemes?.[main.database!.schemes[0]];
    if (scheme !== undefined) add(main.variables.url, `${scheme}://`, marker);
  }

  const defaults = listDefaultNames(stores);
  for (const { name, which, source } of mapStoreVariables(variables, stores)) {
    // replab sets DATABASE_URL anyway, but a driver may need it as `mysql2://`, or as Go's DSN.
    const needsOtherForm = which.includes(':') || which === 'go';
    if (!needsOtherForm && defaults.includes(name)) continue;
    add(name, which, source);
    if (source === guessedSource)
      project.warn(
        `No file names a variable for the port, so ${name} is a guess. Without one, your program would connect to the default port, where your own database may listen.`,
      );
  }

  for (const { name, value, source } of variables)
    if (
      hasSql(main) &&
      driverVariable.test(name) &&
      main.variables.words.includes(value) &&
      !entries.has(name)
    )
      add(name, value, source);

  const unserved = mapVariables(variables, findEngineOf('redis')).find(({ hasAddress }) => hasAddress);
  if (unserved !== undefined && stores.length === 1 && hasSql(main))
    project.warn(
      `${unserved.name} in ${unserved.source} names a Redis, which replab does not replace. If your program uses it, add \`with: redis\`.`,
    );
  return [...entries.values()];
}
