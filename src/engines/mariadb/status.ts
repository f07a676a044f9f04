import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import type { MariaAdmin } from './admin.ts';
import { findLastGtid, formatGtids, parseGtids } from './gtid.ts';

/** `SHOW MASTER STATUS` waits for the commit that has its GTID and is not visible yet. */
const probe = `SELECT @@gtid_binlog_state, @@gtid_current_pos, @@rpl_semi_sync_master_enabled;
  SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master%'; SHOW ALL SLAVES STATUS; SHOW MASTER STATUS`;

export async function readMariaStatus(admin: MariaAdmin, leads: boolean): Promise<ServerStatus> {
  const [variables, counters, channels] = await admin.probing().ask(probe);
  const [stateText, current, isSemiSync] = variables!.rows[0]!;
  const counter = (name: string): unknown =>
    counters!.rows.find(([one]) => one === `Rpl_semi_sync_master_${name}`)?.[1];
  const [channel] = admin.toChannels(channels!);
  const state = parseGtids(stateText);
  const last = findLastGtid(0, current, ...(channel === undefined ? [stateText] : []));
  const applied = last?.sequence ?? 0;
  // Until it has applied the first transaction of a new branch, the server cannot say where the old one ends.
  const fetched = findLastGtid(0, channel?.received);
  const received =
    fetched !== null && fetched.server === last?.server ? Math.max(fetched.sequence, applied) : applied;
  const halt = channel?.halt ?? null;
  // The supervisor tells a server without a source to follow, which leads to the copy that this one needs.
  const source = channel === undefined || channel.isRefused ? null : channel.source;
  const hearsSource = channel?.isHeard ?? false;
  return {
    leads,
    branch: last === null ? null : String(last.server),
    ancestors: state
      .filter(({ server, sequence }) => server !== last?.server && sequence < applied)
      .map(({ server, sequence }) => ({ branch: String(server), offset: sequence })),
    epochNumber: null,
    // A server that has halted cannot use the rest of its relay log, so a failover must not count it.
    received: halt === null ? received : applied,
    applied,
    source,
    hearsSource,
    copy: null,
    degraded: leads && Number(isSemiSync) === 1 && counter('status') === 'OFF',
    digest: null,
    keys: 0,
    suspects: source === null || hearsSource ? [] : [source],
    stopped:
      halt === null
        ? null
        : `halted at the transaction after ${last === null ? 'none' : formatGtids([last])}: ${halt}`,
    pending: Number(counter('wait_sessions') ?? 0),
  };
}
