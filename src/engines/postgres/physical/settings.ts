import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../replication/node-id.ts';
import { countSyncFollowers } from '../../../replication/single-leader/servers/options.ts';
import { readSettings } from '../../../replication/single-leader/settings.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { buildPgConninfo, type PgSettings } from '../config.ts';
import { writePgFile } from '../data-dir.ts';

/** The part of a node's role that must outlast its process. */
export interface StandbyPlan {
  readonly source: NodeId | null;
  /** The data cannot follow `source` as they are. The next start mends that. */
  readonly repair: 'rewind' | 'copy' | null;
}

const commitLevels = { received: 'remote_write', durable: 'on', applied: 'remote_apply' };

export function readStandbyPlan(dir: string): StandbyPlan {
  const file = join(dir, 'standby.json');
  return existsSync(file)
    ? (JSON.parse(readFileSync(file, 'utf8')) as StandbyPlan)
    : { source: null, repair: null };
}

export function writeStandbyPlan(dir: string, plan: StandbyPlan): void {
  writePgFile(dir, join(dir, 'standby.json'), JSON.stringify(plan));
}

/** Standbys have the settings of a primary too, so that these hold from the first write after a promotion. */
export function listPhysicalSettings(node: ServerNode, source: NodeId | null): PgSettings {
  const { options, peers } = node.readSetting();
  const { ack, electionTimeoutMs, failover, logKeepBytes } = readSettings(options);
  const keepMb = Math.ceil(logKeepBytes / 2 ** 20);
  // An idle connection ends if a round trip takes half of the timeout, so only automatic failover gets the short one.
  const patientMs = Math.min(4 * electionTimeoutMs, 2 ** 31 - 1);
  return {
    wal_log_hints: 'on',
    hot_standby_feedback: 'on',
    wal_keep_size: `${keepMb}MB`,
    // Only a checkpoint removes WAL, and this size starts one.
    max_wal_size: `${Math.min(Math.max(keepMb, 2), 1024)}MB`,
    wal_sender_timeout: Math.max(patientMs, 5000),
    wal_receiver_timeout: failover === 'manual' ? patientMs : electionTimeoutMs,
    synchronous_commit: commitLevels[ack],
    synchronous_standby_names: nameSyncStandbys(node),
    primary_conninfo: source !== null && source in peers ? buildPgConninfo(node, source, node.id) : '',
  };
}

/** If `sync` names the leader itself, any follower counts, as with the built-in nodes. */
function nameSyncStandbys(node: ServerNode): string {
  const { options, members } = node.readSetting();
  const { sync } = readSettings(options);
  const count = countSyncFollowers(options, members);
  const others = members.filter((id) => id !== node.id);
  if (count === 0 || others.length === 0) return '';
  if (sync.kind === 'node' && sync.node !== node.id) return `FIRST 1 ("${sync.node}")`;
  return `ANY ${count} (${others.map((id) => `"${id}"`).join(', ')})`;
}
