import { join } from 'node:path';
import {
  setElsewhere,
  sharedReserves,
  sharedRows,
  sharedUnsafeNames,
  type SettingRow,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { diskOf } from '../../replication/node-id.ts';
import { readBinlogFormat, readSilenceSeconds } from '../mysql-family/options.ts';

const oneMachine = 'all servers share one machine';
const ofSync = { ofNode: setElsewhere, why: 'follows --sync', owned: '--sync' };
const nodeNumber: Pick<SettingRow, 'value' | 'ofNode' | 'owned'> = {
  value: '(the number of the node)',
  ofNode: ({ id }) => diskOf(id),
  owned: true,
};

/** The installation needs these too. */
export const mariaInstallRows: readonly SettingRow[] = [
  // Relative to the data directory. A colon in a full path would separate several directories.
  { name: 'tmpdir', ...sharedRows.path, ofNode: () => '../tmp' },
  { name: 'innodb_buffer_pool_size', value: '16M', why: oneMachine },
  { name: 'innodb_log_file_size', value: '8M', why: oneMachine },
  { name: 'aria_pagecache_buffer_size', value: '1M', why: oneMachine },
  { name: 'key_buffer_size', value: '64K', why: oneMachine },
  { name: 'innodb_use_native_aio', value: 'OFF', why: oneMachine },
];

export const mariaCommonRows: readonly SettingRow[] = [
  { name: 'bind_address', ...sharedRows.address },
  { name: 'port', ...sharedRows.port },
  { name: 'socket', value: '', why: 'a socket would lead past the faults', owned: true },
  { name: 'skip_name_resolve', value: 'ON', why: 'the accounts name the address 127.0.0.1', owned: true },
  {
    name: 'user',
    value: '(the user of replab)',
    ofNode: () => (process.getuid?.() === 0 ? 'root' : undefined),
    why: 'the files belong to that user',
    owned: true,
  },
  {
    name: 'init_file',
    value: sharedRows.path.value,
    ofNode: ({ dir }) => join(dir, 'init.sql'),
    why: 'replab creates its accounts with it',
    owned: '--init',
  },
  {
    name: 'secure_file_priv',
    value: sharedRows.path.value,
    ofNode: ({ dir }) => join(dir, 'tmp'),
    why: 'SQL must not reach other files',
  },
  { name: 'datadir', ...sharedRows.path, ofNode: ({ dir }) => join(dir, 'data') },
  { name: 'pid_file', ...sharedRows.path, ofNode: () => 'server.pid' },
  { name: 'relay_log', ...sharedRows.path, ofNode: () => 'relay' },
  ...mariaInstallRows,
  { name: 'max_connections', value: 1000, why: 'each client of `replab load` has a connection' },
  { name: 'max_allowed_packet', value: '64M', why: 'the largest write of replab must fit into a statement' },
  {
    name: 'character_set_server',
    value: 'utf8mb4',
    why: 'the packages of Debian and the images of Docker set it too',
  },
  {
    name: 'innodb_flush_log_at_trx_commit',
    value: 2,
    ofNode: ({ durability }) => (durability === 'full' ? 1 : 2),
    why: 'a kill loses nothing without fsync; 1 with --durability full',
  },
  {
    name: 'sync_binlog',
    value: 0,
    ofNode: ({ durability }) => (durability === 'full' ? 1 : 0),
    why: '1 with --durability full',
  },
  { name: 'server_id', ...nodeNumber, why: 'a GTID says which node wrote it' },
  { name: 'log_bin', value: 'binlog', why: 'replication needs the binary log', owned: true },
  { name: 'log_slave_updates', value: 'ON', why: 'each node can become the source of another', owned: true },
  { name: 'binlog_format', value: readBinlogFormat, why: 'follows --log', owned: '--log' },
  { name: 'max_binlog_size', value: '4M', why: '`replab log` reads a file from its start' },
  {
    name: 'log_bin_trust_function_creators',
    value: 'ON',
    why: 'otherwise only an admin can create triggers and functions',
  },
  {
    name: 'slave_net_timeout',
    value: readSilenceSeconds,
    why: 'follows --election-timeout; off on a slow link',
  },
  { name: 'connect_timeout', value: 10, ofNode: setElsewhere, why: 'off on a slow link' },
  { name: 'skip_slave_start', value: 'ON', why: sharedRows.source.why, owned: true },
  { name: 'read_only', value: 'ON', why: 'replab turns it off only at a leader', owned: '`replab promote`' },
];

export const mariaLeaderRows: readonly SettingRow[] = [
  { name: 'gtid_strict_mode', value: 'ON', why: 'a follower whose log has forked must halt', owned: true },
  { name: 'rpl_semi_sync_master_enabled', value: 'OFF', ...ofSync },
  {
    name: 'rpl_semi_sync_master_timeout',
    value: '(that of the option)',
    ofNode: setElsewhere,
    why: 'follows --sync-timeout',
    owned: '--sync-timeout and --on-sync-lost',
  },
  { name: 'rpl_semi_sync_slave_enabled', value: 'ON', why: '--sync can change at any time', owned: '--sync' },
  {
    name: 'rpl_semi_sync_slave_kill_conn_timeout',
    value: 1,
    why: 'a follower that is cut off waits this long when it stops',
  },
];

const ownIds = 'each leader gives out ids of its own';

export const mariaMeshRows: readonly SettingRow[] = [
  { name: 'auto_increment_increment', value: '(the number of nodes)', ofNode: setElsewhere, why: ownIds },
  { name: 'auto_increment_offset', value: nodeNumber.value, ofNode: ({ id }) => diskOf(id), why: ownIds },
  { name: 'gtid_domain_id', ...nodeNumber, why: 'replab reads the position of a leader in its domain' },
  {
    name: 'gtid_ignore_duplicates',
    value: 'ON',
    why: 'a transaction can arrive on several ways',
    owned: true,
  },
];

export function formatMariaFlags(settings: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(settings).map(([name, value]) => `--${name.replaceAll('_', '-')}=${value}`);
}

export const mariaSettingTable: SettingTable = {
  groups: [
    { when: null, rows: mariaCommonRows },
    { when: '--mode single-leader', rows: mariaLeaderRows },
    { when: '--mode multi-leader', rows: mariaMeshRows },
  ],
  unsafeInLabs: [sharedUnsafeNames, /^(?:init|log_(?:isam|tc|ddl))/],
  reserved: [
    {
      names: /^(?:ssl|extra_port|skip_networking|require_secure_transport|wsrep_)/,
      ...sharedReserves.listeners,
    },
    {
      names:
        /^(?:basedir|chroot|log_basename|(?:log_bin|relay_log)_index|\w+_(?:home_dir|dir_path|file_path|directory|info_file))$/,
      ...sharedReserves.paths,
    },
    { names: /^log_error$/, ...sharedReserves.log },
    { names: /^defaults_/, why: 'replab must see each setting', instead: 'a list in replab.yaml' },
    {
      names: /^skip_grant_tables$/,
      why: 'other users of the machine must stay out',
      instead: '`replab url --admin`',
    },
    { names: /^(?:help|version|bootstrap)$/, why: 'the server would not serve' },
  ],
  separator: '_',
  planTrial: ({ server }, settings, dir) => ({
    command: [
      server,
      '--no-defaults',
      `--datadir=${dir}`,
      '--help',
      '--verbose',
      ...formatMariaFlags(settings),
    ],
    findRefusal({ stdout, stderr }) {
      // MariaDB only warns of a value that it replaces with another.
      const words = /\[ERROR\] (?:\S*mariadbd: )?(.*)|(option '.*(?:adjusted to|wasn't recognized).*)/.exec(
        stderr,
      );
      if (words !== null) return words[1] ?? words[2];
      // It also takes abbreviations and prefixes such as `loose_`, which could mean a setting that replab owns.
      const listed = new Set(stdout.replaceAll('-', '_').match(/(?<=^ {2}(?:_., )?__)\w+/gm));
      const other = Object.keys(settings).find((name) => !listed.has(name));
      return other && `its help lists no option with the full name ${other}`;
    },
  }),
};
