/**
 * Creates and changes the files of a PostgreSQL node. The node's directory has:
 *
 *     data/                                   the data directory
 *     postgresql.conf, pg_hba.conf, pgpass    outside data/, because pg_basebackup and pg_rewind copy those of the source
 *     unfinished                              exists while data/ is being replaced, so that a start after a kill knows
 *     own.auto.conf                           the node's ALTER SYSTEM settings, saved meanwhile: their file cannot move
 */
import { chownSync, existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerNode, ServerView } from '../../cluster/servers/server.ts';
import { quotePgText } from './connection.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import { mergeAlteredSettings } from './altered-settings.ts';
import { stampFile } from '../../cluster/servers/process/find-program.ts';
import { installData } from '../../cluster/servers/disks/install-data.ts';
import { renewPgIdentity } from './identity.ts';

/** The role of the supervisor and of the other nodes. With it, a server can lock out its clients alone. */
export const pgNodeRole = 'replab_node';

/** The user's values of these would end replab's own statements, or fill the log and the statistics with them. */
const supervisorSession = {
  statement_timeout: 0,
  lock_timeout: 0,
  transaction_timeout: 0,
  idle_session_timeout: 0,
  idle_in_transaction_session_timeout: 0,
  default_transaction_isolation: 'read committed',
  search_path: 'public',
  standard_conforming_strings: 'on',
  log_statement: 'none',
  log_duration: 'off',
  log_min_duration_statement: -1,
};

/**
 * The settings of the supervisor's sessions, as `NAME=VALUE`. Of `supervisorSession`, it has only those that the user's
 * `--config` sets, because old versions lack some of the names.
 */
export function listPgOwnSession(node: ServerView): readonly string[] {
  const given = new Set(Object.keys(node.readSetting().config ?? {}).map((key) => key.split(':').at(-1)));
  const undone = Object.entries(supervisorSession).filter(([name]) => given.has(name));
  const modules = ['pg_stat_statements.track=none', 'auto_explain.log_min_duration=-1'];
  return ['jit=off', ...undone.map((pair) => pair.join('=')), ...modules];
}

export const pgKeyTable =
  'create table if not exists replab_kv (key text collate "C" primary key, value text not null)';

export function locatePgFiles(
  dir: string,
): Record<'data' | 'config' | 'hba' | 'passwords' | 'unfinished', string> {
  return {
    data: join(dir, 'data'),
    config: join(dir, 'postgresql.conf'),
    hba: join(dir, 'pg_hba.conf'),
    passwords: join(dir, 'pgpass'),
    unfinished: join(dir, 'unfinished'),
  };
}

/** Replaces a file in one step. It gets the owner of `dir`, because the server may run as another user. */
export function writePgFile(dir: string, path: string, text: string): void {
  // On ext4, a rename over a file waits for the disk.
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  const draft = join(dir, 'draft');
  writeFileSync(draft, text, { mode: 0o600 });
  giveToPgOwner(dir, draft);
  renameSync(draft, path);
}

export function giveToPgOwner(dir: string, path: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dir);
  chownSync(path, uid, gid);
}

/** False for a new disk, and if a kill has interrupted `changePgData`. */
export function hasPgData(dir: string): boolean {
  const { data, unfinished } = locatePgFiles(dir);
  return existsSync(join(data, 'PG_VERSION')) && !existsSync(unfinished);
}

/** Runs a change, such as a base backup, that ruins the data if interrupted. The node's ALTER SYSTEM settings stay. */
export async function changePgData<T>(node: ServerNode, change: () => Promise<T>): Promise<T> {
  const { data, config, unfinished } = locatePgFiles(node.dir);
  const altered = join(data, 'postgresql.auto.conf');
  const saved = join(node.dir, 'own.auto.conf');
  const read = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  node.signal.throwIfAborted();
  if (hasPgData(node.dir)) writePgFile(node.dir, saved, read(altered));
  writePgFile(node.dir, unfinished, '');

  const result = await change();

  node.signal.throwIfAborted();
  writePgFile(node.dir, altered, mergeAlteredSettings(read(config), read(saved), read(altered)));
  await rm(unfinished);
  return result;
}

/** The value that ALTER SYSTEM has given to a setting of a node. */
export function readAlteredSetting(dir: string, name: string): string | undefined {
  const file = join(locatePgFiles(dir).data, 'postgresql.auto.conf');
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return new RegExp(`^${name} = '(.*)'$`, 'm').exec(text)?.[1];
}

export async function emptyPgData(dir: string): Promise<void> {
  const { data } = locatePgFiles(dir);
  await rm(data, { recursive: true, force: true });
  mkdirSync(data, { mode: 0o700 });
  giveToPgOwner(dir, data);
}

/** The command of the server. `writePgConfig` must have run. */
export function buildPgCommand(
  { dir, installation }: ServerNode,
  ...first: readonly string[]
): readonly string[] {
  const { data, config } = locatePgFiles(dir);
  return [installation.server, ...first, '-D', data, '-c', `config_file=${config}`];
}

/** Runs statements, one on each line, in single-user mode. The server recovers from a crash first. */
export function runPgAlone(
  node: ServerNode,
  statements: readonly string[],
  ...settings: readonly string[]
): Promise<void> {
  return runAloneIn(node, 'postgres', statements, settings);
}

async function runAloneIn(
  node: ServerNode,
  database: string,
  statements: readonly string[],
  settings: readonly string[],
): Promise<void> {
  const flags = [
    ...listPgOwnSession(node),
    'exit_on_error=on',
    'synchronous_commit=local',
    'log_min_error_statement=panic',
    ...settings,
  ].flatMap((setting) => ['-c', setting]);
  await node.run([...buildPgCommand(node, '--single'), ...flags, database], {
    input: statements.map((statement) => `${statement}\n`).join(''),
  });
}

const initdbFlags = [
  '--username=postgres',
  '--auth=reject',
  '--encoding=UTF8',
  '--locale=C',
  // Small segments make copies and rewinds fast.
  '--wal-segsize=1',
];

/** `initdb` creates a collation for each locale of the system, so its cached result depends on these files. */
const localeFiles = ['/usr/lib/locale', '/usr/lib/locale/locale-archive'];

/**
 * Creates the data of a new server, with the roles and the table of replab. `writePgConfig` must have run. `more`:
 * further statements, each on one line.
 */
export async function initPgData(node: ServerNode, more: readonly string[] = []): Promise<void> {
  const { data } = locatePgFiles(node.dir);
  const password = quotePgText(node.endpoint.password ?? '');
  await changePgData(node, async () => {
    await emptyPgData(node.dir);
    await installData(node, {
      data,
      inputs: [...initdbFlags, ...localeFiles.map(stampFile)],
      run: () =>
        node.run([
          node.installation.programs['initdb']!,
          `--pgdata=${data}`,
          ...initdbFlags,
          ...listPgSyncFlags(node),
        ]),
      renew: renewPgIdentity,
    });

    const database = node.endpoint.database!;
    const roles = [
      `alter role postgres password ${password}`,
      `create role ${pgNodeRole} superuser login replication password ${password}`,
    ];
    if (database !== 'postgres') await runPgAlone(node, [`create database ${quoteName(database)}`]);
    await runAloneIn(node, database, [...roles, ...listPgSetupStatements(database), ...more], []);
  });
}

/**
 * Creates replab's objects in the database of clients. In a database of the user, they stay off the search path,
 * because tools for migrations drop a table that they do not know, or refuse to begin.
 */
export function listPgSetupStatements(database: string): readonly string[] {
  return [
    'create schema if not exists replab',
    database === 'postgres' ? pgKeyTable : pgKeyTable.replace('replab_kv', 'replab.replab_kv'),
    "do $$ begin if exists (select from pg_available_extensions where name = 'pg_walinspect') then create extension if not exists pg_walinspect schema replab; end if; end $$",
  ];
}

export function listPgSyncFlags({ durability }: ServerNode): readonly string[] {
  return durability === 'full' ? [] : ['--no-sync'];
}

/** Syncs files that no tool of PostgreSQL has written, if the durability asks for that. */
export async function syncPgData(node: ServerNode): Promise<void> {
  const { data } = locatePgFiles(node.dir);
  if (node.durability === 'full')
    await node.run([node.installation.programs['initdb']!, '--sync-only', `--pgdata=${data}`]);
}
