/**
 * Every setting of CouchDB and of its Erlang VM that replab does not leave at its default, with the reason that
 * `replab engines couchdb` prints. With `ofNode`, each node computes its own value. `--config` can override a setting unless
 * it is `owned`.
 */
import { createHash, pbkdf2Sync } from 'node:crypto';
import { join } from 'node:path';
import type { ServerNode, ServerView } from '../../cluster/servers/server.ts';
import {
  sharedReserves,
  sharedSettings,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { parseDuration } from '../../lib/duration.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { tickTimeOption } from './couchdb.ts';

/** CouchDB hashes the password for each request, and this one is too long to guess. */
const hashRounds = 10;

/** A secret that all nodes share. The password of the cluster is random, and users have it anyway. */
export function deriveSecret({ endpoint }: ServerView, purpose: string): string {
  return createHash('sha256').update(`${purpose} ${endpoint.password}`).digest('hex').slice(0, 32);
}

/** The cookie of a login depends on the salt, so only an equal hash lets a session go on at another node. */
function hashPassword(node: ServerView): string {
  const salt = deriveSecret(node, 'salt');
  const hash = pbkdf2Sync(node.endpoint.password!, salt, hashRounds, 20, 'sha1').toString('hex');
  return `-pbkdf2-${hash},${salt},${hashRounds}`;
}

export function readTickSeconds(options: ModeOptions): number {
  return parseDuration(options[tickTimeOption.name] ?? tickTimeOption.fallback)! / 1000;
}

/** Ten is CouchDB's default. */
export function countSyncJobs(options: ModeOptions): number {
  return options['anti-entropy'] === 'off' ? 0 : 10;
}

function pathSetting(name: string): SettingDefinition {
  return { name, ...sharedSettings.path, ofNode: ({ dir }) => join(dir, 'data') };
}

function secretSetting(name: string, why: string, ofNode: (node: ServerNode) => string): SettingDefinition {
  return { name, value: '(random, and the same on all nodes)', ofNode, why, owned: true };
}

/** A name is the section of the ini file, a dot, and the key. */
export const couchSettings: readonly SettingDefinition[] = [
  { name: 'chttpd.bind_address', ...sharedSettings.address },
  { name: 'chttpd.port', ...sharedSettings.port },
  pathSetting('couchdb.database_dir'),
  pathSetting('couchdb.view_index_dir'),
  pathSetting('smoosh.state_dir'),
  secretSetting('admins.admin', 'other users of the machine must not get in', hashPassword),
  secretSetting('chttpd_auth.secret', 'a session of a client works at every node', (node) =>
    deriveSecret(node, 'session'),
  ),
  {
    name: 'chttpd_auth_lockout.mode',
    value: 'off',
    why: 'from 3.4 on, five wrong passwords of a client would lock out replab too',
  },
  { name: 'cluster.q', value: 1, why: 'one shard for each database is enough for one machine' },
  { name: 'log.level', value: 'warning', why: 'the default logs each request, also the probes of replab' },
  { name: 'log.writer', value: 'stderr', ...sharedReserves.log, owned: sharedReserves.log.instead },
];

export const quorumSettings: readonly SettingDefinition[] = [
  secretSetting('couchdb.uuid', 'clients that replicate see one server, whichever node answers', (node) =>
    deriveSecret(node, 'uuid'),
  ),
  {
    name: 'cluster.n',
    value: (options) => options['n'] ?? 3,
    ofNode: (node) => node.readSetting().members.length,
    why: 'every node keeps every key',
    owned: '--nodes',
  },
  { name: 'cluster.reconnect_interval_sec', value: 1, why: 'after a heal, the default waits up to 46 s' },
  {
    name: 'mem3.sync_concurrency',
    value: countSyncJobs,
    why: 'with 0 jobs, no anti-entropy runs',
    owned: '--anti-entropy',
  },
];

/** Only single nodes have this setting. It tells the driver which database the nodes have in common. */
export const replicatedSetting = 'replab.replicated_database';

export const meshSettings: readonly SettingDefinition[] = [
  { name: 'cluster.n', value: 1, why: 'each node is a server of its own', owned: '--mode' },
  {
    name: replicatedSetting,
    value: '(the database of the cluster)',
    ofNode: ({ endpoint }) => endpoint.database!,
    why: 'replab replicates and compares only this database',
    owned: '--database',
  },
  {
    name: 'replicator.connection_timeout',
    value: (options) => readTickSeconds(options) * 1000,
    why: 'the default notices a cut only after 30 s',
    owned: '--election-timeout',
  },
  {
    name: 'replicator.retries_per_request',
    value: 1,
    why: 'replab starts a failed job again, with no growing pause; with 0, a job cannot fetch attachments',
  },
  { name: 'replicator.startup_jitter', value: 0, why: 'the default delays each job by up to 5 s' },
  {
    name: 'replicator.use_checkpoints',
    value: 'false',
    why: 'a new job compares all revisions, so it also fills a disk that has lost some',
  },
  {
    name: 'replicator.auth_plugins',
    value: 'couch_replicator_auth_noop',
    why: 'a session costs each job more round trips',
  },
];

const erlangPort = {
  ...sharedSettings.port,
  ofNode: ({ ports }: ServerNode) => ports['erlang'],
  owned: true,
} as const;
const manyNodes = { why: 'many nodes share the cores and the memory of one machine', owned: true } as const;
const noSpinning = { value: 'none', why: 'an idle node must not keep a core busy', owned: true } as const;

/** The arguments of Erlang's virtual machine with which the nodes of a cluster connect. */
export const joinedErlangSettings: readonly SettingDefinition[] = [
  { name: '-kernel inet_dist_use_interface', ...sharedSettings.address, value: '{127,0,0,1}' },
  {
    name: '-kernel inet_dist_listen_min',
    ...erlangPort,
    why: 'other nodes reach this one through the proxy',
  },
  {
    name: '-kernel inet_dist_listen_max',
    ...erlangPort,
    why: 'other nodes reach this one through the proxy',
  },
  {
    name: '-kernel net_ticktime',
    value: readTickSeconds,
    why: 'the default notices a cut only after a minute',
    owned: '--election-timeout',
  },
];

export const singleErlangSettings: readonly SettingDefinition[] = [
  { name: '-dist_listen', value: 'false', why: 'single nodes talk only HTTP to each other', owned: true },
];

/** The arguments of Erlang's virtual machine in all modes. */
export const erlangSettings: readonly SettingDefinition[] = [
  { name: '-start_epmd', value: 'false', why: 'replab tells each node the ports of its links', owned: true },
  { name: '+S', value: '1:1', ...manyNodes },
  { name: '+SDcpu', value: 1, ...manyNodes },
  { name: '+SDio', value: 2, ...manyNodes },
  { name: '+Q', value: 8192, ...manyNodes },
  ...['+sbwt', '+sbwtdcpu', '+sbwtdio'].map((name) => ({ name, ...noSpinning })),
];

export const couchSettingTable: SettingTable = {
  groups: [
    { when: null, rows: [...couchSettings, ...erlangSettings] },
    { when: '--mode leaderless', rows: [...quorumSettings, ...joinedErlangSettings] },
    { when: '--mode multi-leader', rows: [...meshSettings, ...singleErlangSettings] },
  ],
  reserved: [
    { names: /^[^.]*$|\.$/, why: 'a setting of CouchDB is SECTION.KEY, as in chttpd.enable_cors' },
    { names: /^(?:ssl|prometheus|httpd)\./, ...sharedReserves.listeners },
    { names: /^log\.file$/, ...sharedReserves.log },
    { names: /^mem3\.(?:shards_db|nodes_db)$/, why: 'replab writes the lists of nodes and databases' },
  ],
  unsafeInLabs: [/^(?!(?:cluster|couchdb|fabric|mem3|replicator)\.)|file|dir|path|proxy|engine/],
};
