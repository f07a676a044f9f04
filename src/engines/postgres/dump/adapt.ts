/**
 * Changes the statements of a dump that do not fit a cluster of replab. `adaptPgStatement` acts before a statement is sent:
 * `DROP TABLE public.replab_kv` becomes a DELETE, because replab needs that table. `mendPgStatement` acts after the server
 * has refused one: `SET transaction_timeout = 0` is left out if the server is too old to know the setting.
 * The patterns match a statement's *outline*: its first words, in lower case and without comments.
 */
import type pg from 'pg';
import { pgKeyTable, pgNodeRole } from '../data-dir.ts';
import { pgGrammar } from '../../../lib/sql/postgres.ts';
import { outlineSql, type SqlGrammar } from '../../../lib/sql/split.ts';
import type { DumpAdaptation } from '../../../cluster/init/dumps/contract.ts';

const leftOut: DumpAdaptation = { text: '' };

/** Statements about replab's own objects. A dump of a replab cluster has them, but each cluster creates its own. */
const replabObject =
  /^(?:create|alter|drop|comment on) (?:(?:schema|publication) replab(?: |$)|function replab\.|event trigger replab_after_ddl\b|subscription from_n\d+\b|extension pg_walinspect\b)/;
const keyTable = /"?(?:public|replab)"?\."?replab_kv\b"?/;
const tablespaceStatement =
  /^(?:(?:create|alter|drop|comment on|(?:grant|revoke) \w+ on) tablespace |set default_tablespace = (?!''))/;
const replabRole = new RegExp(
  `^(?:create|alter|drop) (?:role|user) (postgres|${pgNodeRole})(?:$| (?!set |reset |in database ))`,
);

/** The start of a statement in one spelling. A dump has many inserts, of which only the table matters. */
export function outlinePgStatement(text: string, grammar: SqlGrammar = pgGrammar): string {
  return outlineSql(text, grammar, /^insert\b/i.test(text) ? 32 : 300).replaceAll(/ if (?:not )?exists/g, '');
}

/**
 * The text to send in place of a statement, which is empty to leave it out; null if it needs no change. `keys` names
 * the table of keys in this database, whose schema may differ from that in the dump.
 */
export function adaptPgStatement(
  { text, outline }: Readonly<Record<'text' | 'outline', string>>,
  keys: string,
): DumpAdaptation | null {
  if (replabObject.test(outline)) return leftOut;
  const role = replabRole.exec(outline)?.[1];
  if (role !== undefined)
    return {
      text: '',
      warning: `The role ${role} keeps its password and its rights, because replab logs in with it.`,
    };

  const [, verb] = /^(\w+) (?:table |into )?(?:only )?(?:public|replab)\.replab_kv\b/.exec(outline) ?? [];
  if (verb === 'create') return { text: pgKeyTable.replace('replab_kv', keys) };
  if (verb === 'drop') return { text: `delete from ${keys}` };
  if (verb !== undefined)
    return outline.includes(' constraint replab_kv_pkey') ? leftOut : { text: text.replace(keyTable, keys) };

  if (tablespaceStatement.test(outline))
    return { text: '', warning: 'Tablespaces are left out, because the nodes would share their folders.' };
  return null;
}

const duplicateSchemaOrObject = ['42P06', '42710'];
const duplicateDatabase = '42P04';
const insufficientPrivilege = '42501';
/** The SQLSTATEs for an undefined table, object, function, schema and database. */
const missingObjectStates = ['42P01', '42704', '42883', '3F000', '3D000'];
const settingOfDump =
  /^set (?:transaction_timeout|idle_in_transaction_session_timeout|default_table_access_method|default_with_oids)\b/;
const statistics = /^select \* from pg_catalog\.pg_restore_\w+_stats\(/;
const machineOption =
  /\s(?:\w*locale\w*|lc_collate|lc_ctype|icu_rules|collation_version|tablespace)\s*=?\s*(?:'[^']*'|"[^"]*"|\w+)/gi;

/**
 * The text to send after the server has refused a statement, which is empty to go on without it; null if the error
 * stands. `isCleaning`: the statement is one of the DROPs with which `pg_dump --clean` begins.
 */
export function mendPgStatement(
  text: string,
  { code = '', message }: pg.DatabaseError,
  isCleaning: boolean,
): DumpAdaptation | null {
  const outline = outlinePgStatement(text);
  if (
    missingObjectStates.includes(code) &&
    (isCleaning || settingOfDump.test(outline) || statistics.test(outline))
  )
    return leftOut;

  // Older versions of pg_dump drop and create these.
  if (isCleaning && /^drop (?:schema public|extension plpgsql)$/.test(outline)) return leftOut;
  if (
    duplicateSchemaOrObject.includes(code) &&
    /^create (?:schema public|procedural language plpgsql)$/.test(outline)
  )
    return leftOut;

  if (
    code === insufficientPrivilege &&
    /^alter (?:event trigger|foreign data wrapper|publication|subscription) .* owner to /.test(outline)
  )
    return { text: '', warning: `An object that needs a superuser belongs to postgres (${message}).` };

  // CREATE DATABASE may name a locale or a tablespace that this machine lacks, so it runs again without those options.
  const portable =
    outline.startsWith('create database ') && code !== duplicateDatabase
      ? text.replaceAll(machineOption, '')
      : text;
  return portable === text
    ? null
    : {
        text: portable,
        warning: `A new database has the locale of the cluster, so texts may sort in another order (${message}).`,
      };
}
