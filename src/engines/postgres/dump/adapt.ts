/** The ways in which a dump of another server has to change to fit a cluster of replab. */
import type pg from 'pg';
import { pgKeyTable, pgNodeRole } from '../data-dir.ts';
import { pgGrammar } from '../../../lib/sql/postgres.ts';
import { outlineSql, type SqlGrammar } from '../../../lib/sql/split.ts';
import type { DumpAdaptation } from '../../../cluster/init/dumps/contract.ts';

const leftOut: DumpAdaptation = { text: '' };

/** A dump of a cluster of replab has these, and so has every cluster that needs them. */
const ownObject =
  /^(?:create|alter|drop|comment on) (?:(?:schema|publication) replab(?: |$)|function replab\.|event trigger replab_after_ddl\b|subscription from_n\d+\b|extension pg_walinspect\b)/;
const keyTable = /"?(?:public|replab)"?\."?replab_kv\b"?/;
const ownRole = new RegExp(
  `^(?:create|alter|drop) (?:role|user) (postgres|${pgNodeRole})(?:$| (?!set |reset |in database ))`,
);

/** The start of a statement in one spelling. A dump has many inserts, of which only the table matters. */
export function outlinePgStatement(text: string, grammar: SqlGrammar = pgGrammar): string {
  return outlineSql(text, grammar, /^insert\b/i.test(text) ? 32 : 300).replaceAll(/ if (?:not )?exists/g, '');
}

/** `keys`: the table of keys in this database, which may be in another schema than that of the dump. Null: no change. */
export function adaptPgStatement(
  { text, outline }: Readonly<Record<'text' | 'outline', string>>,
  keys: string,
): DumpAdaptation | null {
  if (ownObject.test(outline)) return leftOut;
  const role = ownRole.exec(outline)?.[1];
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
  if (
    /^(?:(?:create|alter|drop|comment on|(?:grant|revoke) \w+ on) tablespace |set default_tablespace = (?!''))/.test(
      outline,
    )
  )
    return { text: '', warning: 'Tablespaces are left out, because the nodes would share their folders.' };
  return null;
}

/** The SQLSTATEs for a missing table, object, function, schema and database. */
const missing = ['42P01', '42704', '42883', '3F000', '3D000'];
const settingOfDump =
  /^set (?:transaction_timeout|idle_in_transaction_session_timeout|default_table_access_method|default_with_oids)\b/;
const statistics = /^select \* from pg_catalog\.pg_restore_\w+_stats\(/;
const machineOption =
  /\s(?:\w*locale\w*|lc_collate|lc_ctype|icu_rules|collation_version|tablespace)\s*=?\s*(?:'[^']*'|"[^"]*"|\w+)/gi;

/** `isCleaning`: the statement is one of the first of a dump, with which `--clean` drops what may exist. Null: the error stands. */
export function mendPgStatement(
  text: string,
  { code = '', message }: pg.DatabaseError,
  isCleaning: boolean,
): DumpAdaptation | null {
  const outline = outlinePgStatement(text);
  if (missing.includes(code) && (isCleaning || settingOfDump.test(outline) || statistics.test(outline)))
    return leftOut;
  // Older versions of pg_dump drop and create these.
  if (isCleaning && /^drop (?:schema public|extension plpgsql)$/.test(outline)) return leftOut;
  if (
    ['42P06', '42710'].includes(code) &&
    /^create (?:schema public|procedural language plpgsql)$/.test(outline)
  )
    return leftOut;
  if (
    code === '42501' &&
    /^alter (?:event trigger|foreign data wrapper|publication|subscription) .* owner to /.test(outline)
  )
    return { text: '', warning: `An object that needs a superuser belongs to postgres (${message}).` };
  const portable =
    outline.startsWith('create database ') && code !== '42P04' ? text.replaceAll(machineOption, '') : text;
  return portable === text
    ? null
    : {
        text: portable,
        warning: `A new database has the locale of the cluster, so texts may sort in another order (${message}).`,
      };
}
