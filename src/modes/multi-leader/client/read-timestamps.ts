import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import type { StampedValue } from '../../../cluster/client/client-rules.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
import { viewKey } from '../../../replication/multi-leader/data/views.ts';
import { readClusterRows } from './read-rows.ts';
import { readRegionSettings } from './view.ts';

/** While all clocks are right, timestamps only repeat the order in which the writes were made. */
export async function readRegionTimestamps(
  snapshot: Snapshot,
  cluster: ClusterLogin,
  nodes: readonly NodeView[],
  key: string,
): Promise<readonly StampedValue[]> {
  const settings = readRegionSettings(snapshot);
  const { timeOf } = conflictPolicyOf(settings.policy);
  if (timeOf === undefined || !snapshot.faults.some(({ kind }) => kind === 'skew')) return [];
  const { read } = await readClusterRows(nodes, cluster, key);
  return read.flatMap(({ node, keys }) => {
    const stored = keys.get(key);
    const [winner, other] = stored === undefined ? [] : viewKey(stored, settings).sources;
    if (winner === undefined || other !== undefined || winner.type !== undefined) return [];
    return { node, value: winner.value, timestamp: timeOf(winner) };
  });
}
