/**
 * The settings that replab gives to both MariaDB and MySQL, each with the reason that `replab engines NAME` prints. With
 * `ofNode`, each node computes its own value, and `value` is only for display. `--config` can override a setting unless it
 * is `owned`; a text there says what to use instead.
 */
import { join } from 'node:path';
import {
  setElsewhere,
  sharedReserves,
  sharedSettings,
  sharedUnsafeNames,
  type ConfigValues,
  type ReservedSettings,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { diskOf } from '../../replication/node-id.ts';
import { readBinlogFormat, readSilenceSeconds } from './options.ts';

type UnnamedSetting = Omit<SettingDefinition, 'name'>;

export const oneMachine = 'all servers share one machine';

/** The settings whose name differs, as with `log_slave_updates` and `log_replica_updates`. Each engine adds its `name`. */
export const unnamedSettings = {
  nodeNumber: {
    value: '(the number of the node)',
    ofNode: ({ id }) => diskOf(id),
    why: 'each server needs its own',
    owned: true,
  },
  logsCopies: { value: 'ON', why: 'each node can become the source of another', owned: true },
  silence: { value: readSilenceSeconds, why: 'follows --election-timeout; off on a slow link' },
  startsStopped: { value: 'ON', why: sharedSettings.source.why, owned: true },
  waits: { value: 'OFF', ofNode: setElsewhere, why: 'follows --sync', owned: '--sync' },
  waitsFor: {
    value: '(that of the option)',
    ofNode: setElsewhere,
    why: 'follows --sync-timeout',
    owned: '--sync-timeout and --on-sync-lost',
  },
  answers: { value: 'ON', why: '--sync can change at any time', owned: '--sync' },
} as const satisfies Record<string, UnnamedSetting>;

/** The installation needs these too. */
export const familyInstallSettings: readonly SettingDefinition[] = [
  { name: 'innodb_buffer_pool_size', value: '16M', why: oneMachine },
  { name: 'key_buffer_size', value: '64K', why: oneMachine },
  { name: 'innodb_use_native_aio', value: 'OFF', why: oneMachine },
];

export const userSetting: SettingDefinition = {
  name: 'user',
  value: '(the user of replab)',
  ofNode: () => (process.getuid?.() === 0 ? 'root' : undefined),
  why: 'the files belong to that user',
  owned: true,
};

export const familySettings: readonly SettingDefinition[] = [
  { name: 'bind_address', ...sharedSettings.address },
  { name: 'port', ...sharedSettings.port },
  { name: 'socket', value: '', why: 'a socket would lead past the faults', owned: true },
  { name: 'skip_name_resolve', value: 'ON', why: 'the accounts name the address 127.0.0.1', owned: true },
  userSetting,
  {
    name: 'init_file',
    value: sharedSettings.path.value,
    ofNode: ({ dir }) => join(dir, 'init.sql'),
    why: 'replab creates its accounts with it',
    owned: '--init',
  },
  {
    name: 'secure_file_priv',
    value: sharedSettings.path.value,
    ofNode: ({ dir }) => join(dir, 'tmp'),
    why: 'SQL must not reach other files',
  },
  { name: 'datadir', ...sharedSettings.path, ofNode: ({ dir }) => join(dir, 'data') },
  { name: 'pid_file', ...sharedSettings.path, ofNode: () => 'server.pid' },
  { name: 'relay_log', ...sharedSettings.path, ofNode: () => 'relay' },
  { name: 'max_connections', value: 1000, why: 'each client of `replab load` has a connection' },
  { name: 'max_allowed_packet', value: '64M', why: 'the largest write of replab must fit into a statement' },
  {
    name: 'character_set_server',
    value: 'utf8mb4',
    why: 'the usual packages and images have it too',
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
  { name: 'log_bin', value: 'binlog', why: 'replication needs the binary log', owned: true },
  { name: 'binlog_format', value: readBinlogFormat, why: 'follows --log', owned: '--log' },
  { name: 'max_binlog_size', value: '4M', why: '`replab log` reads a file from its start' },
  {
    name: 'log_bin_trust_function_creators',
    value: 'ON',
    why: 'otherwise only an admin can create triggers and functions',
  },
  { name: 'connect_timeout', value: 10, ofNode: setElsewhere, why: 'off on a slow link' },
  { name: 'read_only', value: 'ON', why: 'replab turns it off only at a leader', owned: '`replab promote`' },
];

export function formatServerFlags(settings: ConfigValues): readonly string[] {
  return Object.entries(settings).map(([name, value]) => `--${name.replaceAll('_', '-')}=${value}`);
}

/** `reserved`: those that only this engine has. `trialFlags`: the server knows some settings only with them. */
export function defineSettingTable(
  groups: SettingTable['groups'],
  reserved: readonly ReservedSettings[] = [],
  trialFlags: readonly string[] = [],
): SettingTable {
  return {
    groups,
    unsafeInLabs: [sharedUnsafeNames, /^(?:init|log_(?:isam|tc|ddl))/],
    reserved: [
      ...reserved,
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
    // With `--help`, the server checks the user's settings and does not start.
    planTrial: ({ server }, settings, dir) => ({
      command: [
        server,
        '--no-defaults',
        `--datadir=${dir}`,
        '--help',
        '--verbose',
        ...trialFlags,
        ...formatServerFlags(settings),
      ],
      findRefusal({ stdout, stderr }) {
        // The server only warns of a value that it replaces with another.
        const words =
          /\[ERROR\] (?:\[MY-\d+\] \[\w+\] )?(?:\S*(?:mariadb|mysql)d: )?(.*)|(option '.*(?:adjusted to|wasn't recognized).*)/.exec(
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
}
