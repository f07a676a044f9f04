/**
 * Some programs choose their driver by a variable. With `DB_CLIENT=better-sqlite3`, such a program ignores the cluster's address
 * in DB_HOST, and migrates the user's own SQLite file.
 */
import { hasSql } from '../../cluster/servers/engine-lists.ts';
import type { EngineRow } from '../../engines/engine-row.ts';
import { engines } from '../../engines/engines.ts';
import type { ProjectVariable } from './env-files.ts';
import { foreignWords, isPlainlyNamedAfter } from './variable-names.ts';

export interface DriverChoice extends ProjectVariable {
  /** The word of the value that names a database, such as `sqlite3`. */
  readonly word: string;
}

/** As in `DB_CONNECTION` or `DATABASE_TEST_ADAPTER`. A bare `DB` has none. */
const driverSuffix = /_(?:connection|type|engine|driver|dialect|client|adapter)$/;

const sqlEngines = engines.filter((engine) => engine.database !== null && hasSql(engine));
const databaseWords = [...foreignWords, ...sqlEngines.flatMap(({ variables }) => variables.words)];

/** One for each value, in the order of `variables`. */
export function listDriverChoices(variables: readonly ProjectVariable[]): readonly DriverChoice[] {
  const choices: DriverChoice[] = [];
  for (const variable of variables) {
    const name = variable.name.toLowerCase();
    const prefix = name.replace(driverSuffix, '');
    if (name !== 'db' && (prefix === name || !isPlainlyNamedAfter(prefix, sqlEngines[0]!))) continue;
    // `pdo_mysql` or `django.db.backends.postgresql`, but no URL: `init` copies the value.
    if (!/^[\w.+-]{1,60}$/.test(variable.value)) continue;
    const word = variable.value
      .toLowerCase()
      .split(/[^a-z\d]+/)
      .find((one) => databaseWords.includes(one));
    if (word !== undefined) choices.push({ ...variable, word });
  }
  return choices;
}

export function choosesEngine({ word }: DriverChoice, engine: EngineRow): boolean {
  return engine.variables.words.includes(word);
}
