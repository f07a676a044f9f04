/**
 * Every setting of PostgreSQL that replab does not leave at its default, with the reason that `replab engines postgres`
 * prints. With `ofNode`, each node computes its own value, and `value` is only for display. `--config` can override a
 * setting unless it is `owned`; a text there says what to use instead.
 */
import {
  setElsewhere,
  sharedReserves,
  sharedSettings,
  sharedUnsafeNames,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';
import { readSettings } from '../../replication/single-leader/settings.ts';
import { locatePgFiles } from './data-dir.ts';
import { readMajorVersion } from './find-postgres.ts';
import { nameStandbySlot } from './physical/slots.ts';

const manyNodes = 'a cluster can have 64 nodes';
const smallWal = 'a small WAL makes copies and rewinds fast';
const manyCheckpoints = 'a small WAL has many checkpoints, which would fill the log';
const anyMachine = 'results must not depend on the machine';
const ofDatabase = { ofNode: setElsewhere, why: anyMachine, owned: 'CREATE DATABASE' };

export const pgCommonSettings: readonly SettingDefinition[] = [
  { name: 'listen_addresses', ...sharedSettings.address },
  { name: 'port', ...sharedSettings.port },
  { name: 'unix_socket_directories', value: '', why: 'a socket would lead past the faults', owned: true },
  { name: 'data_directory', ...sharedSettings.path, ofNode: setElsewhere },
  { name: 'config_file', ...sharedSettings.path, ofNode: setElsewhere },
  { name: 'hba_file', ...sharedSettings.path, ofNode: ({ dir }) => locatePgFiles(dir).hba },
  {
    name: 'cluster_name',
    value: '(the node)',
    ofNode: ({ id }) => id,
    why: '`ps` shows the node of a process',
  },
  { name: 'password_encryption', value: 'scram-sha-256', why: 'all logins use SCRAM', owned: true },
  {
    name: 'fsync',
    value: 'off',
    ofNode: ({ durability }) => (durability === 'full' ? 'on' : 'off'),
    why: 'a kill loses nothing without it; on with --durability full',
  },
  { name: 'max_connections', value: 300, why: 'each client of `replab load` has a connection' },
  { name: 'max_wal_senders', value: 100, why: manyNodes },
  { name: 'max_replication_slots', value: 100, why: manyNodes },
  { name: 'shared_buffers', value: '16MB', why: 'all servers share one machine' },
  {
    name: 'dynamic_shared_memory_type',
    value: 'mmap',
    why: 'other types leave memory behind after a kill',
    owned: true,
  },
  { name: 'restart_after_crash', value: 'off', why: 'replab must see a crash', owned: '`replab start`' },
  { name: 'wal_level', value: 'logical', why: 'subscriptions and change data capture need it' },
  { name: 'wal_segment_size', value: '1MB', ofNode: setElsewhere, why: smallWal, owned: true },
  { name: 'wal_init_zero', value: 'off', why: smallWal },
  { name: 'wal_recycle', value: 'off', why: smallWal },
  { name: 'min_wal_size', value: '2MB', why: smallWal },
  { name: 'log_checkpoints', value: 'off', why: manyCheckpoints },
  { name: 'checkpoint_warning', value: 0, why: manyCheckpoints },
  {
    name: 'wal_receiver_status_interval',
    value: '1s',
    why: 'a source hears its followers within its timeout',
  },
  { name: 'lc_messages', value: 'C', why: 'replab reads the messages of the server', owned: true },
  { name: 'timezone', value: 'UTC', why: anyMachine },
  { name: 'log_timezone', value: 'UTC', why: anyMachine },
  { name: 'server_encoding', value: 'UTF8', ...ofDatabase },
  { name: 'lc_collate', value: 'C', ...ofDatabase },
  { name: 'lc_ctype', value: 'C', ...ofDatabase },
  {
    name: 'default_text_search_config',
    value: 'pg_catalog.english',
    why: 'initdb gives this to a usual installation',
  },
];

const commitLevels = { received: 'remote_write', durable: 'on', applied: 'remote_apply' };
const readKeepMb = (options: ModeOptions): number => Math.ceil(readSettings(options).logKeepBytes / 2 ** 20);

/**
 * The long timeout for replication. An idle connection ends if a round trip takes half of its timeout. So the shorter
 * --election-timeout itself applies only to receivers under automatic failover.
 */
const readPatientMs = (options: ModeOptions): number =>
  Math.min(4 * readSettings(options).electionTimeoutMs, 2 ** 31 - 1);

/** Standbys have the settings of a primary too, so that these hold from the first write after a promotion. */
export const pgLeaderSettings: readonly SettingDefinition[] = [
  {
    name: 'synchronous_standby_names',
    value: '',
    ofNode: nameSyncStandbys,
    why: 'follows --sync',
    owned: '--sync',
  },
  {
    name: 'synchronous_commit',
    value: (options) => commitLevels[readSettings(options).ack],
    why: 'follows --ack',
    owned: '--ack, or SET in a session',
  },
  {
    name: 'wal_keep_size',
    value: (options) => `${readKeepMb(options)}MB`,
    why: 'follows --log-keep',
    owned: '--log-keep',
  },
  {
    name: 'max_wal_size',
    value: (options) => `${Math.min(Math.max(readKeepMb(options), 2), 1024)}MB`,
    why: 'follows --log-keep, because only a checkpoint removes WAL',
  },
  {
    name: 'wal_sender_timeout',
    value: (options) => `${Math.max(readPatientMs(options), 5000)}ms`,
    onSlowLink: 0,
    why: 'follows --election-timeout; off on a slow link',
  },
  {
    name: 'wal_receiver_timeout',
    value: (options) => {
      const { failover, electionTimeoutMs } = readSettings(options);
      return `${failover === 'manual' ? readPatientMs(options) : electionTimeoutMs}ms`;
    },
    onSlowLink: 0,
    why: 'follows --election-timeout; off on a slow link',
  },
];

export const pgPhysicalSettings: readonly SettingDefinition[] = [
  { name: 'primary_conninfo', ...sharedSettings.source },
  {
    name: 'primary_slot_name',
    value: '',
    ofNode: (node) => nameStandbySlot(node.readSetting(), node.id),
    why: 'the name of the node if sync_replication_slots is on, which needs a slot',
  },
  { name: 'wal_log_hints', value: 'on', why: 'pg_rewind needs it' },
  { name: 'wal_retrieve_retry_interval', value: '200ms', why: 'a standby connects soon after a fault' },
  {
    name: 'default_transaction_read_only',
    value: 'off',
    ofNode: setElsewhere,
    why: 'a switchover turns it on for a moment',
    owned: 'ALTER ROLE',
  },
];

export const pgLogicalSettings: readonly SettingDefinition[] = [
  { name: 'max_worker_processes', value: 108, why: manyNodes },
  { name: 'max_logical_replication_workers', value: 100, why: manyNodes },
  { name: 'wal_retrieve_retry_interval', value: '500ms', why: 'a halted subscription tries again soon' },
  { name: 'track_commit_timestamp', value: 'on', why: 'the server sees that another node has changed a row' },
];

export const pgMeshSettings: readonly SettingDefinition[] = [
  {
    name: 'wal_sender_timeout',
    value: '6s',
    onSlowLink: 0,
    why: 'a node notices a cut link; off on a slow link',
  },
  {
    name: 'wal_receiver_timeout',
    value: '6s',
    onSlowLink: 0,
    why: 'a node notices a cut link; off on a slow link',
  },
  {
    name: 'max_active_replication_origins',
    value: 100,
    ofNode: ({ installation }) => (readMajorVersion(installation) >= 18 ? 100 : undefined),
    why: `${manyNodes} (from version 18)`,
  },
];

export const pgSettingTable: SettingTable = {
  groups: [
    { when: null, rows: pgCommonSettings },
    { when: '--mode single-leader', rows: pgLeaderSettings },
    { when: '--log wal', rows: pgPhysicalSettings },
    { when: '--log logical or --mode multi-leader', rows: pgLogicalSettings },
    { when: '--mode multi-leader', rows: pgMeshSettings },
  ],
  unsafeInLabs: [sharedUnsafeNames],
  reserved: [
    { names: /^(?:ssl|bonjour)$/, ...sharedReserves.listeners },
    { names: /^(?:ident_file|external_pid_file)$/, ...sharedReserves.paths },
    { names: /^(?:logging_collector|log_destination|log_directory|log_filename)$/, ...sharedReserves.log },
    { names: /^include/, why: 'replab must see each setting', instead: 'a list in replab.yaml' },
    { names: /^hot_standby$/, why: 'replab asks each standby for its position' },
    {
      names: /^recovery_min_apply_delay$/,
      why: 'a lag is a fault that `heal` ends',
      instead: '--lag, as in `--lag 5s`, or `--lag n2:5s` for one follower',
    },
    {
      names: /^(?:recovery_target|promote_trigger_file)/,
      why: 'replab decides when a standby leads',
      instead: '`replab promote`',
    },
    { names: /^replab\./, why: 'replab keeps its own facts there' },
  ],
  separator: '_',
  perNode: ['primary_slot_name'],
  planTrial: ({ server }, settings, dir) => ({
    // With -C as its first word, even root may run the server.
    command: [
      server,
      '-C',
      'port',
      '-D',
      dir,
      ...Object.entries({ ...settings, config_file: '/dev/null' }).flatMap((pair) => ['-c', pair.join('=')]),
    ],
    findRefusal: ({ stderr }) =>
      /FATAL: +(.*)/s.exec(stderr)?.[1]!.replaceAll(/\.?\n.*(?:DETAIL|HINT): +/g, '. '),
  }),
};

/** The node's `synchronous_standby_names`. If `sync` names this node, any other counts, as with the built-in nodes. */
function nameSyncStandbys(node: ServerNode): string {
  const { options, members } = node.readSetting();
  const { sync } = readSettings(options);
  const count = countSyncFollowers(options, members);
  const others = members.filter((id) => id !== node.id);
  if (count === 0 || others.length === 0) return '';
  if (sync.kind === 'node' && sync.node !== node.id) return `FIRST 1 ("${sync.node}")`;
  return `ANY ${count} (${others.map((id) => `"${id}"`).join(', ')})`;
}
