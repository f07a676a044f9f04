/**
 * Writes postgresql.conf, pg_hba.conf and the password file of a node, and reloads them. `pg_reload_conf()` only sends a
 * signal, so postgresql.conf ends with a *stamp*, a hash of the contents: `replab.stamp = '3fa9…'`. The new settings are in
 * force once the server shows that value.
 */
import { createHash } from 'node:crypto';
import type { NodeId } from '../../replication/node-id.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { ServerNode, ServerView } from '../../cluster/servers/server.ts';
import type { PgLine } from './connection.ts';
import { listPgOwnSession, locatePgFiles, pgNodeRole, writePgFile } from './data-dir.ts';

export type PgSettings = Readonly<Record<string, string | number>>;

/**
 * Writes all settings of a server, and returns a stamp of them.
 * With `admitsClients` false, only the supervisor and other nodes can log in.
 */
export function writePgConfig(node: ServerNode, settings: PgSettings, admitsClients = true): string {
  const { dir, endpoint } = node;
  const files = locatePgFiles(dir);
  const roles = admitsClients ? 'all' : pgNodeRole;
  const hba = ['all', 'replication']
    .map((database) => `host ${database} ${roles} 127.0.0.1/32 scram-sha-256\n`)
    .join('');
  const lines = Object.entries(settings).map(([name, value]) => `${name} = ${quoteSetting(String(value))}\n`);
  const stamp = createHash('sha256')
    .update([hba, ...lines].join(''))
    .digest('hex')
    .slice(0, 16);
  writePgFile(dir, files.passwords, `127.0.0.1:*:*:*:${endpoint.password}\n`);
  writePgFile(dir, files.hba, hba);
  writePgFile(dir, files.config, `${lines.join('')}replab.stamp = '${stamp}'\n`);
  return stamp;
}

/** Resolves when the settings with this stamp are in force. Calls must not overlap. */
export async function reloadPgConfig(line: PgLine, stamp: string): Promise<void> {
  const isInForce = `current_setting('replab.stamp') = '${stamp}'`;
  await line.query(`select pg_reload_conf() where not ${isInForce}`);
  await awaitPgCondition(line, isInForce, 'load its settings');
}

/**
 * Asks until an SQL condition is true, and calls `onFalse` each time it is not. `goal` completes the sentence
 * "PostgreSQL did not …".
 */
export async function awaitPgCondition(
  line: PgLine,
  condition: string,
  goal: string,
  onFalse?: () => Promise<void>,
): Promise<void> {
  const holds = async (): Promise<boolean> => {
    if ((await line.query(`select where ${condition}`)).length > 0) return true;
    await onFalse?.();
    return false;
  };
  if (!(await pollUntil(holds, { pauseMs: 10, withinMs: 60_000 })))
    throw new Error(`PostgreSQL did not ${goal} within a minute`);
}

/** The libpq text with which a node reaches `peer` through its link. `name` shows in `pg_stat_replication`. */
export function buildPgConninfo(node: ServerNode, peer: NodeId, name: string, dbname = 'postgres'): string {
  const parameters = {
    host: '127.0.0.1',
    port: String(node.readSetting().peers[peer]),
    user: pgNodeRole,
    dbname,
    passfile: locatePgFiles(node.dir).passwords,
    application_name: name,
    sslmode: 'disable',
    gssencmode: 'disable',
  };
  const quote = (value: string): string =>
    /^[\w.]+$/.test(value) ? value : `'${value.replaceAll(/['\\]/g, '\\$&')}'`;
  return Object.entries(parameters)
    .map(([key, value]) => `${key}=${quote(value)}`)
    .join(' ');
}

/** The login of the supervisor. It stays out of the database of `--database`, so that a program can drop that. */
export function buildPgControlEndpoint(view: ServerView, database = 'postgres'): Endpoint {
  const { endpoint, isAttached } = view;
  if (isAttached) return endpoint;
  const options = listPgOwnSession(view)
    .map((pair) => `-c ${pair.replaceAll(' ', String.raw`\ `)}`)
    .join(' ');
  return { ...endpoint, postgres: { options }, user: pgNodeRole, database };
}

function quoteSetting(value: string): string {
  return `'${value.replaceAll(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'`;
}
