import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { FinalPlan, LoadRules } from '../../../cluster/client/load-rules.ts';
import { readOwnCopies, toFinalPage } from '../../../cluster/client/servers/own-copies.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { planReplicaFinals, repairAll } from '../final-plan.ts';

export const quorumLoads: LoadRules = {
  planFinals,
  repairAtEnd: async (cluster, _settleMs, mustEnd) =>
    !mustEnd() && (await repairAll(cluster, await cluster.freshSnapshot())),
};

function planFinals(snapshot: Snapshot, cluster: ClusterConnection): FinalPlan {
  const { w } = leaderlessSettings(snapshot.options as ModeOptions, cluster.spec.nodes);
  return planReplicaFinals(snapshot, w, async (answering, prefix) => {
    const { keys, unread } = await readOwnCopies(cluster, answering, prefix);
    const nodes = answering.map(({ id }) => id).filter((id) => !unread.has(id));
    return { nodes, pageAt: (node) => toFinalPage(keys, node) };
  });
}
