/**
 * Every setting of MySQL that replab does not leave at its default, with the reason that `replab engines mysql` prints. With
 * `ofNode`, each node computes its own value. `--config` can override a setting unless it is `owned`.
 */
import { join } from 'node:path';
import {
  setElsewhere,
  sharedReserves,
  sharedSettings,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import {
  defineSettingTable,
  familyInstallSettings,
  familySettings,
  oneMachine,
  unnamedSettings,
} from '../mysql-family/setting-table.ts';

const plugins = 'semisync_source.so;semisync_replica.so';
const withoutTls = { why: 'the proxy reads the traffic of clients', owned: true } as const;
const needsGtids = { value: 'ON', why: 'replab reads positions from GTIDs', owned: true } as const;

/** The installation needs these too. */
export const mysqlInstallSettings: readonly SettingDefinition[] = [
  ...familyInstallSettings,
  { name: 'innodb_redo_log_capacity', value: '8M', why: oneMachine },
  { name: 'innodb_log_buffer_size', value: '1M', why: oneMachine },
  { name: 'innodb_log_writer_threads', value: 'OFF', why: oneMachine },
  { name: 'performance_schema', value: 'OFF', why: 'it takes 235 MB for each node' },
  { name: 'mysqlx', value: 'OFF', why: 'the X plugin would listen on all addresses', owned: true },
  { name: 'tls_version', value: '', ...withoutTls },
  { name: 'auto_generate_certs', value: 'OFF', ...withoutTls },
];

export const mysqlSettings: readonly SettingDefinition[] = [
  ...familySettings,
  // A colon in a full path would separate several directories, and MySQL takes no relative path. It then uses /tmp.
  {
    name: 'tmpdir',
    ...sharedSettings.path,
    ofNode: ({ dir }) => (dir.includes(':') ? undefined : join(dir, 'tmp')),
  },
  ...mysqlInstallSettings,
  {
    name: 'innodb_doublewrite',
    value: 'OFF',
    ofNode: ({ durability }) => (durability === 'full' ? 'ON' : 'OFF'),
    why: 'a kill tears no page; ON with --durability full',
  },
  { name: 'server_id', ...unnamedSettings.nodeNumber },
  { name: 'gtid_mode', ...needsGtids },
  { name: 'enforce_gtid_consistency', ...needsGtids },
  { name: 'log_replica_updates', ...unnamedSettings.logsCopies },
  {
    name: 'replica_preserve_commit_order',
    value: 'ON',
    why: 'a position needs a log without gaps',
    owned: true,
  },
  {
    name: 'binlog_rows_query_log_events',
    value: 'ON',
    why: '`replab log` shows the statement that has changed the rows',
  },
  { name: 'replica_net_timeout', ...unnamedSettings.silence },
  { name: 'skip_replica_start', ...unnamedSettings.startsStopped },
  {
    name: 'plugin_load_add',
    value: plugins,
    why: 'semi-synchronous replication needs these',
    owned: 'plugin_load',
  },
  { name: 'rpl_semi_sync_source_enabled', ...unnamedSettings.waits },
  {
    name: 'rpl_semi_sync_source_wait_for_replica_count',
    value: 1,
    ofNode: setElsewhere,
    why: 'follows --sync',
    owned: '--sync',
  },
  { name: 'rpl_semi_sync_source_timeout', ...unnamedSettings.waitsFor },
  { name: 'rpl_semi_sync_replica_enabled', ...unnamedSettings.answers },
];

export const mysqlSettingTable: SettingTable = defineSettingTable(
  [{ when: null, rows: mysqlSettings }],
  [
    { names: /^(?:mysqlx_|admin_|tls_|group_replication)/, ...sharedReserves.listeners },
    { names: /^(?:initialize|validate_config|daemonize|offline_mode)/, why: 'the server would not serve' },
    {
      names: /^super_read_only$/,
      why: 'replab steers the servers as an admin',
      instead: 'the user of `replab url`, whom read_only stops',
    },
    {
      names: /(?:^|_)(?:slave|master)_/,
      why: 'an old name can hide a setting that replab owns',
      instead: 'the name with replica or source',
    },
  ],
  // With `--help`, MySQL hides its warnings by default.
  [`--plugin-load-add=${plugins}`, '--mysqlx=OFF', '--log-error-verbosity=2'],
);
