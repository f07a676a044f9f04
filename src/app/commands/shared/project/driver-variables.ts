/**
 * Some programs choose their driver by a variable. With `DB_CLIENT=better-sqlite3`, such a program ignores the cluster's address
 * in DB_HOST, and migrates the user's own SQLite file.
 */
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { engines } from '../../../../engines/engines.ts';
import { mapVariables } from './database-variables.ts';
import type { ProjectVariable } from './env-files.ts';
import { isPlainlyNamedAfter, splitName, sqlDatabaseWords } from './variable-names.ts';

export interface DriverChoice extends ProjectVariable {
  /** The word of the value that names a database, such as `sqlite3`. */
  readonly word: string;
}

/** As in `DB_CONNECTION` or `DATABASE_TEST_ADAPTER`. A bare `DB` has none. */
const driverSuffix = /_(?:connection|type|engine|driver|dialect|client|adapter)$/;

/** `pg`, `pdo_mysql`, `postgresql+asyncpg` or `django.db.backends.mysql`, but no host or name of a database: `init` copies the value. */
const driverValue = /^(?:pdo_|better-|django[a-z._]{1,30}\.)?([a-z\d]+)(?:\+\w{1,20}|_psycopg2)?$/;

/** The values of each variable, in the order of `variables`. */
export function listDriverChoices(
  variables: readonly ProjectVariable[],
): ReadonlyMap<string, readonly DriverChoice[]> {
  // SHOP_DB_TYPE belongs to the database if SHOP_DB_HOST does.
  const sqlEngines = engines.filter(hasSql);
  const entries = sqlEngines.flatMap((engine) => mapVariables(variables, engine));
  const prefixes = new Set(
    entries.filter(({ guess }) => guess !== 'by-name').map(({ name }) => splitName(name).prefix),
  );

  const choices: DriverChoice[] = [];
  for (const variable of variables) {
    const name = variable.name.toLowerCase();
    const prefix = name.replace(driverSuffix, '');
    const isOfDatabase = prefixes.has(prefix) || isPlainlyNamedAfter(prefix, sqlEngines[0]!);
    if (name !== 'db' && (prefix === name || !isOfDatabase)) continue;
    const word = driverValue.exec(variable.value.toLowerCase())?.[1] ?? '';
    if (sqlDatabaseWords.includes(word)) choices.push({ ...variable, word });
  }
  return Map.groupBy(choices, ({ name }) => name);
}

export function choosesEngine({ word }: DriverChoice, engine: EngineDescriptor): boolean {
  return engine.variables.words.includes(word);
}
