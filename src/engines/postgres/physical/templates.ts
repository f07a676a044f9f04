/**
 * Returns a running cluster to its baseline, the data that `replab reset` restores. `keep` copies each database to a
 * template such as `replab_baseline_16384`. `restore` drops the databases, and creates them again from those templates.
 * That cannot undo a change outside the databases, such as a new role. So all state that outlasts DROP DATABASE belongs in
 * the *fingerprint*, a hash by which the caller sees whether this kind of reset would be exact.
 * The work is done on a short connection to template1. The setting `replab.home` tells its SQL the clients' default database.
 */
import { createHash } from 'node:crypto';
import type { InPlaceReset } from '../../../cluster/servers/baseline-control.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { quotePgText, type PgConnection, type PgLine } from '../connection.ts';
import { listPgSetupStatements, pgNodeRole } from '../data-dir.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';

const templatePrefix = 'replab_baseline_';
const isTemplate = `starts_with(datname, '${templatePrefix}')`;
/** The databases that a reset drops. It needs template1 for its own connection, and `postgres` only counts if clients get it. */
const isReplaced = `datname not in ('template0', 'template1') and not ${isTemplate}
  and (datname <> 'postgres' or current_setting('replab.home') = 'postgres')`;

/** The user's settings must not end these statements, or make them wait for a follower. */
const adminSettings = `set synchronous_commit = local; set default_transaction_read_only = off;
  set default_transaction_isolation = 'read committed'; set statement_timeout = 0; set lock_timeout = '10s'`;

/** A database of the baseline. The comment of its template has this as JSON, so it is in every copy of the disk. */
interface SavedDatabase {
  readonly name: string;
  /** The statements for all that CREATE DATABASE does not copy. The last one lets clients in. */
  readonly properties: string;
}

const selectDatabases = `select oid, datname as name, datallowconn::text as open, concat_ws('; ',
    format('alter database %I owner to %s', datname, datdba::regrole),
    format('comment on database %I is %L', datname, shobj_description(oid, 'pg_database')),
    case when datacl is not null then format('revoke all on database %I from public, %s', datname, datdba::regrole) end,
    (select string_agg(format('set role %s; grant %s on database %I to %s %s; reset role', grantor::regrole,
        privilege_type, datname, case grantee when 0 then 'public' else grantee::regrole::text end,
        case when is_grantable then 'with grant option' end), '; ') from aclexplode(datacl)),
    (select string_agg(format('insert into pg_db_role_setting select oid, %s, %L from pg_database where datname = %L',
        setrole, setconfig, datname), '; ') from pg_db_role_setting where setdatabase = d.oid),
    format('alter database %I connection limit %s is_template %s allow_connections %s',
      datname, datconnlimit, datistemplate::text, datallowconn::text)) as properties
  from pg_database d where ${isReplaced}`;

/** A template has no slots and no prepared transactions, and a standby that does not replay would miss the reset. */
const selectObstacle = `select where exists (select from pg_replication_slots) or exists (select from pg_prepared_xacts)
  or exists (select from pg_subscription) or exists (select from pg_replication_origin)
  or case when pg_is_in_recovery()
    then pg_is_wal_replay_paused() or not exists (select from pg_stat_wal_receiver where status = 'streaming') end`;

/** The databases that a reset keeps. The oid 0 stands for "all databases" in `pg_db_role_setting`. */
const staysOids = `select oid from pg_database where not (${isReplaced}) union select 0`;

/** The state of a server outside the databases that a reset replaces. */
const outerState = [
  'select pg_is_in_recovery()',
  'select left(pg_walfile_name(pg_current_wal_lsn()), 8) where not pg_is_in_recovery()',
  "select pg_read_file('postgresql.auto.conf')",
  `select oid, datname, datdba, datistemplate, datallowconn, datconnlimit, datacl from pg_database where not (${isReplaced})`,
  `select * from pg_db_role_setting where setdatabase in (${staysOids})`,
  `select * from pg_shdescription where classoid <> 'pg_database'::regclass or objoid in (${staysOids})`,
  ...['authid', 'auth_members', 'tablespace', 'shseclabel'].map((catalog) => `table pg_${catalog}`),
];

/** The objects of users in a database that stays. */
const innerState = [
  'select * from pg_depend where objid >= 16384',
  'select oid, xmin from pg_proc where oid >= 16384',
  ...['namespace', 'default_acl', 'publication', 'largeobject_metadata'].map(
    (catalog) => `table pg_${catalog}`,
  ),
];

export function createTemplateReset(line: PgLine, defaultDatabase: string): InPlaceReset {
  const administer = async <T>(use: (admin: PgConnection, major: number) => Promise<T>): Promise<T> =>
    await line.visit('template1', async (admin) => {
      const [row] = await admin.query(
        `${adminSettings}; set replab.home = ${quotePgText(defaultDatabase)}; show server_version_num`,
      );
      return await use(admin, Math.floor(Number(row!['server_version_num']) / 10_000));
    });
  return {
    async keep() {
      // Tools for migrations often drop the database or its schema `public`, and create it again.
      await line.visit(defaultDatabase, async (connection) => {
        const found = await connection.query("select from pg_class where relname = 'replab_kv'");
        if (found.length === 0)
          await connection.query(
            [adminSettings, 'set role postgres', ...listPgSetupStatements(defaultDatabase)].join(';'),
          );
      });
      await administer(keepTemplates);
    },
    restore: () => administer(restoreDatabases),
    async readFingerprint() {
      const hashes = await Promise.all([
        administer(hashOuterState),
        defaultDatabase === 'postgres' ? '' : hashState(line, []),
      ]);
      return hashes.includes(null) ? null : hashes.join('');
    },
    closeClients: async () =>
      void (await line.query(`select pg_terminate_backend(pid) from pg_stat_activity
        where backend_type = 'client backend' and usename <> '${pgNodeRole}'`)),
  };
}

async function hashOuterState(admin: PgConnection, major: number): Promise<string | null> {
  if ((await admin.query(selectObstacle)).length > 0) return null;
  return await hashState(admin, [...outerState, ...(major >= 15 ? ['table pg_parameter_acl'] : [])]);
}

/** Hashes `innerState` and the queries `more`. Null if the database has a user's relation, whose rows could differ. */
async function hashState(connection: Pick<PgLine, 'query'>, more: readonly string[]): Promise<string | null> {
  if ((await connection.query('select from pg_class where oid >= 16384 limit 1')).length > 0) return null;
  const parts = [...innerState, ...more];
  const rows = await connection.query(
    `${parts.map((part) => `select part::text from (${part}) part`).join(' union all ')} order by 1`,
  );
  return createHash('sha256').update(JSON.stringify(rows)).digest('hex').slice(0, 16);
}

async function keepTemplates(admin: PgConnection, major: number): Promise<void> {
  const databases = await admin.query<SavedDatabase & Record<'oid' | 'open', string>>(selectDatabases);
  for (const { oid, open, ...saved } of databases) {
    const template = templatePrefix + oid;
    await lockOut(admin, [saved.name]);
    await copyDatabase(admin, major, saved.name, template);
    await admin.query(`alter database ${quoteName(saved.name)} allow_connections ${open};
      alter database ${template} is_template true;
      comment on database ${template} is ${quotePgText(JSON.stringify(saved))}`);
  }
}

async function restoreDatabases(admin: PgConnection, major: number): Promise<void> {
  const present = await admin.query(`select datname from pg_database where ${isReplaced}`);
  const names = present.map((row) => row['datname']!);
  await lockOut(admin, names, 'is_template false');
  for (const name of names) await admin.query(`drop database ${quoteName(name)} with (force)`);
  const templates = await admin.query<Record<'datname' | 'saved', string>>(
    `select datname, shobj_description(oid, 'pg_database') as saved from pg_database where ${isTemplate}`,
  );
  for (const { datname, saved } of templates) {
    const { name, properties } = JSON.parse(saved) as SavedDatabase;
    await copyDatabase(admin, major, datname, name);
    await admin.query(properties);
  }
}

/** Refuses and ends all connections. CREATE and DROP DATABASE also wait for the end of connections, but in steps of 100 ms. */
async function lockOut(admin: PgConnection, names: readonly string[], more = ''): Promise<void> {
  await admin.query(
    names.map((name) => `alter database ${quoteName(name)} allow_connections false ${more}`).join(';'),
  );
  const endAll = `select pg_terminate_backend(pid), pg_sleep(0.001) from pg_stat_activity
    where datname = any (array[${names.map((name) => quotePgText(name)).join()}]::name[])`;
  await pollUntil(async () => (await admin.query(endAll)).length === 0, { pauseMs: 0, withinMs: 5000 });
}

/** With FILE_COPY, each standby copies its own files. The default of version 15 sends every page through the WAL. */
async function copyDatabase(admin: PgConnection, major: number, from: string, to: string): Promise<void> {
  await admin.query(`create database ${quoteName(to)} template ${quoteName(from)} allow_connections false
    ${major >= 15 ? 'strategy file_copy' : ''}`);
}
