import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { FinalPlan, LoadRules } from '../../../cluster/client/load-rules.ts';
import { readOwnCopies, type CopiedKey } from '../../../cluster/client/servers/own-copies.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { listRevisionValues } from '../../../replication/revisions.ts';
import { registerValue, type FinalPage } from '../../../verify/history/value.ts';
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
    return { nodes, pageAt: (node) => pageAt(node, keys) };
  });
}

function pageAt(node: NodeId | null, keys: readonly CopiedKey[]): FinalPage {
  return new Map(
    keys.flatMap(({ key, copies, joined }) => {
      const value = registerValue(listRevisionValues(node === null ? joined : (copies.get(node) ?? [])));
      return value === null ? [] : [[key, value] as const];
    }),
  );
}
