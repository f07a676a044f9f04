/**
 * Handles a dump that creates or drops the cluster's default database, which exists already and is in use.
 * `CREATE DATABASE app ENCODING 'LATIN1'` runs as `CREATE DATABASE replab_trial ENCODING 'LATIN1'`. If that *trial database*
 * differs from `app`, and `app` is still empty, the two swap their names. `DROP DATABASE app` only deletes the keys.
 */
import { DumpError } from '../../../cluster/init/dumps/contract.ts';
import { decodeDumpText } from '../../../cluster/init/dumps/text.ts';
import { pgGrammar } from '../../../lib/sql/postgres.ts';
import { listWords, replaceTokens } from '../../../lib/sql/split.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { isOfUsers, listPgTables, pgKeyTableName } from '../catalog.ts';
import { quotePgText, type PgConnection } from '../connection.ts';
import { listPgSetupStatements } from '../data-dir.ts';
import type { PgDumpStatement } from './split.ts';

export const trialDatabase = 'replab_trial';

/** The name in `CREATE DATABASE` or `DROP DATABASE`; null for other statements. */
export function findNamedDatabase({ text, outline }: PgDumpStatement): string | null {
  if (!/^(?:create|drop) database /.test(outline)) return null;
  const words = listWords(decodeDumpText(text), pgGrammar, 5);
  const name = words[words[2] === 'if' && words[3] === 'exists' ? 4 : 2] ?? '';
  return name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;
}

/** The same `CREATE DATABASE` with the name of the trial database as its third token. Null if it has no options. */
export function planTrialDatabase(statement: PgDumpStatement): PgDumpStatement | null {
  let tokens = 0;
  const text = replaceTokens(statement.text, pgGrammar, () => {
    tokens += 1;
    return tokens === 3 ? trialDatabase : undefined;
  });
  return tokens > 3 ? { ...statement, text } : null;
}

/** Whether the trial has other properties than the database `name`, or is a copy of a user's database. */
export async function differsFromTrial(
  connection: PgConnection,
  name: string,
  { outline }: PgDumpStatement,
): Promise<boolean> {
  const rows = await connection.query(`select distinct pg_catalog.to_jsonb(d)
      - '{oid,datname,datacl,datfrozenxid,datminmxid,datlastsysoid,dathasloginevt}'::pg_catalog.text[]
    from pg_catalog.pg_database d where datname in (${quotePgText(name)}, '${trialDatabase}')`);
  const hasUserTemplate = / template(?: ?= ?| )(?![ =]|'?template[01]\b|default\b)/.test(outline);
  return rows.length > 1 || hasUserTemplate;
}

/** Whether the database has only the empty objects of replab. Under logical replication it also has a publication. */
export async function isBlankDatabase(connection: PgConnection): Promise<boolean> {
  const found = await connection.query(`select from pg_namespace n where ${isOfUsers} and nspname <> 'replab'
      and (nspname <> 'public' or exists (select from pg_depend where refclassid = n.tableoid and refobjid = n.oid))
    union select from pg_database d where datname = current_database()
      and (datacl is not null or exists (select from pg_db_role_setting where setdatabase = d.oid))
    union select from pg_default_acl union select from pg_publication union select from pg_largeobject_metadata`);
  const tables = await listPgTables(connection);
  for (const { path } of tables)
    if ((await connection.query(`select from ${path} limit 1`)).length > 0) return false;
  return found.length === 0;
}

/**
 * Swaps the names of the trial database and the database `name`, in one transaction, so that no interruption leaves the
 * cluster without its database. `admin` is connected to neither.
 */
export async function adoptTrialDatabase(admin: PgConnection, name: string): Promise<void> {
  await admin.visit(trialDatabase, (trial) => trial.query(listPgSetupStatements(name).join(';')));
  await admin.query(`select pg_terminate_backend(pid) from pg_stat_activity where datname = ${quotePgText(name)};
    alter database ${quoteName(name)} rename to replab_former;
    alter database ${trialDatabase} rename to ${quoteName(name)};
    alter database replab_former rename to ${trialDatabase}`);
}

/** Stands in for `DROP DATABASE`, as long as the database has no tables. */
export async function emptyDefaultDatabase(
  connection: PgConnection,
  name: string,
  at: number,
): Promise<void> {
  const tables = await listPgTables(connection);
  if (tables.some((table) => table.name !== pgKeyTableName))
    throw new DumpError(
      at,
      `the database ${name} has tables, and cannot be dropped because the cluster uses it`,
    );
  for (const { path } of tables) await connection.query(`delete from ${path}`);
}
