/**
 * Reads the replication status of one MySQL server. The GTID set gives its `branch` (the current leadership) and its offsets
 * (counts of transactions): `applied` counts `gtid_executed`, and `received` adds the relay log.
 * The status carries the set itself too, because offsets cannot show an errant transaction, one written on a follower.
 */
import { formatGtidSet, parseGtidSet } from '../../replication/log/gtid-set.ts';
import { shortenHalt, type Channel } from '../mysql-family/admin.ts';
import type { FamilyProbe } from '../mysql-family/control.ts';
import { isOff } from '../mysql-family/sql-text.ts';
import type { MysqlAdmin } from './admin.ts';
import {
  countFollowerWrites,
  explainForeignGtids,
  findLogEnd,
  findOffset,
  findWriter,
  isBranchOf,
  isMark,
  listAncestors,
} from './lineage.ts';
import { loginCounters } from './logins.ts';

export interface MysqlProbe extends FamilyProbe {
  /** It changes whenever the cache of logins may have lost an account. */
  readonly loginState: string;
}

const semiSync = 'Rpl_semi_sync_source_';
const counterNames = [
  `${semiSync}status`,
  `${semiSync}wait_sessions`,
  `${semiSync}clients`,
  ...loginCounters,
];

/** The user's own server may lack the semi-sync plugin. A SELECT of its variable would fail then, and SHOW does not. */
const probe = `SHOW REPLICA STATUS;
  SELECT @@gtid_executed, @@server_uuid, @@read_only, @@innodb_flush_log_at_trx_commit;
  SHOW GLOBAL STATUS WHERE variable_name IN ('${counterNames.join("', '")}');
  SHOW GLOBAL VARIABLES LIKE 'rpl_semi_sync_source_%';
  SHOW PROCESSLIST`;

export async function probeMysql(admin: MysqlAdmin): Promise<MysqlProbe> {
  const [channels, variables, counters, waits, sessions] = await admin.probing().ask(probe);
  const [executedText, ownUuid, readOnly, flushLevel] = variables!.rows[0]!;
  const counter = (name: string): unknown =>
    counters!.rows.find(([counterName]) => counterName === name)?.[1];
  const setting = (name: string): unknown =>
    waits!.rows.find(([settingName]) => settingName === `rpl_semi_sync_source_${name}`)?.[1];
  const isSemiSync = setting('enabled') === 'ON';
  const [listed] = admin.toChannels(channels!);
  const channel = listed?.halt ? { ...listed, halt: await explainHalt(admin, listed) } : listed;

  const uuid = String(ownUuid);
  const executed = parseGtidSet(executedText);
  // A halted server cannot use the rest of its relay log.
  const received = parseGtidSet(executedText, channel?.halt === null ? channel.received : '');
  const writer = findWriter(uuid, !isOff(readOnly), (column) => channel?.read(column));
  const end = findLogEnd(received, uuid, writer);
  const log = {
    branch: end?.branch ?? null,
    ancestors: listAncestors(received),
    received: end?.offset ?? 0,
    applied: findOffset(executed),
    // Why the log may reach an offset and still lack the write.
    doubt: admin.explainFilter() ?? explainForeignGtids(received),
    gtids: { all: formatGtidSet(received), uuid, followerWrites: countFollowerWrites(executed, uuid) },
  };

  // Messages show only the GTIDs that the current leader has written.
  const ofLeader = [...executed].filter(
    ([origin]) => !isMark(origin) && isBranchOf(log.branch ?? '', origin),
  );
  return {
    log,
    gtid: formatGtidSet(new Map(ofLeader)) || 'none',
    channel,
    isReadOnly: !isOff(readOnly),
    sessions: sessions!.rows,
    hasFallenBack: isSemiSync && counter(`${semiSync}status`) === 'OFF',
    semiSync: {
      followers: isSemiSync ? Number(setting('wait_for_replica_count')) : 0,
      timeoutMs: Number(setting('timeout') ?? 0),
      clients: Number(counter(`${semiSync}clients`) ?? 0),
    },
    pending: Number(counter(`${semiSync}wait_sessions`) ?? 0),
    flushLevel,
    loginState: loginCounters.map(counter).join(),
  };
}

/** The error that has stopped the SQL thread. With parallel workers, SHOW REPLICA STATUS only refers to this table. */
async function explainHalt(admin: MysqlAdmin, { halt }: Channel): Promise<string | null> {
  const rows = await admin
    .probing()
    .readRows(`SELECT last_error_message FROM performance_schema.replication_applier_status_by_worker
      WHERE last_error_number <> 0 ORDER BY last_error_timestamp`)
    // The user of an attached server may lack the right.
    .catch(() => []);
  if (rows.length === 0) return halt;
  return shortenHalt(
    String(rows[0]![0]).replace(/^Worker \d+ failed executing transaction '(.*?)' at [^;]*; /, '$1: '),
  );
}
