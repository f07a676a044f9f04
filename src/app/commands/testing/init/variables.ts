/** Finds the entries of `env`, from the names in the project's `.env` files, their templates, Compose and the framework. */
import type { EngineRow } from '../../../../engines/engine-row.ts';
import { hasSql, mapVariables } from '../../../programs/project/database-variables.ts';
import { listEnvFiles, readEnvFile, type ProjectVariable } from '../../../programs/project/env-files.ts';
import { listDefaultNames } from '../../clusters/program-env.ts';
import { mapStoreVariables } from '../../clusters/wrong-database.ts';
import { findEngineOf } from '../../shared/engine-names.ts';
import type { FoundFramework } from './frameworks.ts';
import type { Detected, Project } from './project.ts';
import { parseImage, type ServiceTiers } from './stores.ts';

/** It selects the driver, as DB_CONNECTION does in Laravel. */
const driverVariable = /(?:^|_)(?:db|database)(?:_(?:connection|type|engine|driver|dialect|client))?$/i;

const anySqlEngine: EngineRow = {
  ...findEngineOf('postgres'),
  variables: { url: 'DATABASE_URL', words: [] },
};

/** Of two values for a name, the later one counts, so the user's own files come last. */
export function listProjectVariables(
  project: Project,
  tiers: ServiceTiers,
  frameworks: readonly FoundFramework[],
): readonly ProjectVariable[] {
  const variables: ProjectVariable[] = [];
  for (const [source, text] of frameworks.flatMap(({ configs }) => [...configs]))
    for (const [, name] of text.matchAll(/["']([A-Z][A-Z\d_]+)["']/g))
      variables.push({ name: name!, value: '', source });

  // The variables of a database's own container configure that server, and no program reads them.
  for (const service of tiers.flat())
    if (parseImage(service) === null) variables.push(...service.environment);

  const { loaded, examples } = listEnvFiles('.', true);
  for (const path of [...examples, ...loaded]) variables.push(...readEnvFile(path, project.warn));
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

  // replab sets some variables anyway, but a driver may need another form of them.
  const defaults = listDefaultNames(stores);
  for (const { name, which, source } of mapStoreVariables(variables, stores))
    if (!defaults.includes(name) || /:|go$/.test(which)) add(name, which, source);

  for (const { name, value, source } of variables) {
    const namesEngine = hasSql(main) && main.variables.words.includes(value);
    if (
      namesEngine &&
      driverVariable.test(name) &&
      !/^(?:POSTGRES|MYSQL|MARIADB)_/.test(name) &&
      !entries.has(name)
    )
      add(name, value, source);
  }

  const unserved = mapVariables(variables, findEngineOf('redis')).find(({ hasAddress }) => hasAddress);
  if (unserved !== undefined && stores.length === 1 && hasSql(main))
    project.warn(
      `${unserved.name} in ${unserved.source} names a Redis, which replab does not replace. If your program uses it, add \`with: redis\`.`,
    );
  return [...entries.values()];
}
