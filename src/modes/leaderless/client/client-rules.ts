import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { leavesValues, siblingsIn } from '../../../cluster/client/node-connection.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Guarantee } from '../../../cluster/client/session/guarantees.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import { versionRules } from '../../../replication/leaderless/version-rules.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { WriteOp } from '../../../replication/requests/request.ts';
import type { Answered } from '../../../cluster/client/key-value.ts';
import { readPlacement, readReplicaReport } from './view.ts';
import { partitionOf } from '../../../replication/leaderless/ring.ts';
import type { Snapshot } from '../../../model/snapshot.ts';

export const leaderlessClient: ClientRules = {
  hasCommonLog: false,
  needsRepair,
  leader: null,
  losses: null,
  back: 'suspects',
  chaosCommands: ['repair'],
  loadDataReader: async () => (await import('./stored-data.ts')).readJoinedData,
  loadDiff: async () => (await import('./diff-versions.ts')).diffVersions,
  importLoadRules: async () => (await import('./finals.ts')).leaderlessLoads,
  locateKey(snapshot, key) {
    const { writers, standIns } = readPlacement(snapshot).ring.placeKey(key);
    return { partition: partitionOf(key), homes: writers, others: standIns };
  },
  whyNotKept,
  isOverruled,
  leavesValues,
  readTimestamps: async (...asked) => (await import('./read-timestamps.ts')).readReplicaTimestamps(...asked),
};

/** True if nodes have different versions, and neither a hint nor a move of keys is about to change that. */
function needsRepair({ nodes, health }: Snapshot): boolean {
  const answering = nodes.filter(({ role }) => role !== null);
  const reports = answering.map((node) => readReplicaReport(node)!);
  const { isUnaudited = false } = health.shards[0]!;
  const isMoving = reports.some(
    ({ hints, leftover }) => leftover > 0 || answering.some(({ id }) => id in hints.homes),
  );
  return !isUnaudited && !isMoving && reports.some(({ differsFrom }) => differsFrom.length > 0);
}

/**
 * The reason why a cluster without a leader cannot give this guarantee to a session, as a clause; null: it can. A
 * session knows for each key what it has read and written, so it sees whether an answer contains all of that.
 */
function whyNotKept(guarantee: Guarantee, options: ModeOptions): string | null {
  const { versions } = leaderlessSettings(options, []);
  const { loses } = versionRules[versions];
  if (loses !== null) return `${loses} (\`versions=${versions}\`)`;
  if (guarantee === 'read-your-writes' || guarantee === 'monotonic-reads') return null;
  return 'replicas may receive writes of different keys in any order';
}

/**
 * True if the last write wins in this cluster, and the key has a newer value than this acknowledged write. This happens
 * if the clock of the node that made the write is behind.
 */
function isOverruled({ options }: Pick<ClusterSpec, 'options'>, op: WriteOp, answered: Answered): boolean {
  if (options['versions'] !== 'lww') return false;
  return op.kind === 'put' ? siblingsIn(answered)?.includes(op.value) === false : leavesValues(op, answered);
}
