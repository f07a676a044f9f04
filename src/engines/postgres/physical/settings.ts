/** The settings of a node under streaming replication, and the files in which its role outlasts a restart. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CopyReason } from '../../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { buildPgConninfo, type PgSettings } from '../config.ts';
import { locatePgFiles, writePgFile } from '../data-dir.ts';
import { resolveSettings } from '../../../cluster/servers/setting-table.ts';
import { pgCommonSettings, pgLeaderSettings, pgPhysicalSettings } from '../setting-table.ts';

/** The part of a node's role that must outlast its process. */
export interface StandbyPlan {
  readonly source: NodeId | null;
  /** The data cannot follow `source` as they are. The next start mends that. */
  readonly repair: 'rewind' | 'copy' | null;
  /** The reason for the repair `copy`. */
  readonly why?: CopyReason | undefined;
}

export function readStandbyPlan(dir: string): StandbyPlan {
  const file = join(dir, 'standby.json');
  return existsSync(file)
    ? (JSON.parse(readFileSync(file, 'utf8')) as StandbyPlan)
    : { source: null, repair: null };
}

export function writeStandbyPlan(dir: string, plan: StandbyPlan): void {
  writePgFile(dir, join(dir, 'standby.json'), JSON.stringify(plan));
}

export function listPhysicalSettings(node: ServerNode, source: NodeId | null): PgSettings {
  const { peers } = node.readSetting();
  return {
    ...resolveSettings([...pgCommonSettings, ...pgLeaderSettings, ...pgPhysicalSettings], node),
    primary_conninfo: source !== null && source in peers ? buildPgConninfo(node, source, node.id) : '',
  };
}

/** With this file, the server starts as a standby. */
export function locateStandbySignal(dir: string): string {
  return join(locatePgFiles(dir).data, 'standby.signal');
}

/**
 * This file marks a primary that has stepped down. Its next start does not promote it: only the supervisor may, because it
 * knows the timelines of the other nodes.
 */
export function locateResignation(dir: string): string {
  return join(dir, 'resigned');
}
