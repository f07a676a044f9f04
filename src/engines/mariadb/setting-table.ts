/**
 * Every setting of MariaDB that replab does not leave at its default, with the reason that `replab engines mariadb` prints.
 * With `ofNode`, each node computes its own value. `--config` can override a setting unless it is `owned`.
 */
import {
  setElsewhere,
  sharedSettings,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { diskOf } from '../../replication/node-id.ts';
import {
  defineSettingTable,
  familyInstallSettings,
  familySettings,
  oneMachine,
  unnamedSettings,
} from '../mysql-family/setting-table.ts';

const { nodeNumber } = unnamedSettings;

/** The installation needs these too. */
export const mariaInstallSettings: readonly SettingDefinition[] = [
  // Relative to the data directory. A colon in a full path would separate several directories.
  { name: 'tmpdir', ...sharedSettings.path, ofNode: () => '../tmp' },
  ...familyInstallSettings,
  { name: 'innodb_log_file_size', value: '8M', why: oneMachine },
  { name: 'aria_pagecache_buffer_size', value: '1M', why: oneMachine },
];

export const mariaCommonSettings: readonly SettingDefinition[] = [
  ...familySettings,
  ...mariaInstallSettings,
  { name: 'server_id', ...nodeNumber, why: 'a GTID says which node wrote it' },
  { name: 'log_slave_updates', ...unnamedSettings.logsCopies },
  { name: 'slave_net_timeout', ...unnamedSettings.silence },
  { name: 'skip_slave_start', ...unnamedSettings.startsStopped },
];

export const mariaLeaderSettings: readonly SettingDefinition[] = [
  { name: 'gtid_strict_mode', value: 'ON', why: 'a follower whose log has forked must halt', owned: true },
  { name: 'rpl_semi_sync_master_enabled', ...unnamedSettings.waits },
  { name: 'rpl_semi_sync_master_timeout', ...unnamedSettings.waitsFor },
  { name: 'rpl_semi_sync_slave_enabled', ...unnamedSettings.answers },
  {
    name: 'rpl_semi_sync_slave_kill_conn_timeout',
    value: 1,
    why: 'a follower that is cut off waits this long when it stops',
  },
];

const ownIds = 'each leader gives out ids of its own';

export const mariaMeshSettings: readonly SettingDefinition[] = [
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

export const mariaSettingTable: SettingTable = defineSettingTable([
  { when: null, rows: mariaCommonSettings },
  { when: '--mode single-leader', rows: mariaLeaderSettings },
  { when: '--mode multi-leader', rows: mariaMeshSettings },
]);
