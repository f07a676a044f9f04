import { count } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { PlacedCluster } from '../../../replication/leaderless/findings.ts';
import { joinVersions, valuesOf } from '../../../replication/leaderless/siblings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { registerValue, type FinalPage } from '../../../verify/history/value.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { leaderlessConditions } from './conditions.ts';
import { findVersions, readVersions, type NodeVersions } from './read-versions.ts';
import { readPlacement, readReplicaReport } from './view.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import type { FinalPlan, LoadRules } from '../../../cluster/client/load-rules.ts';
import { ReplicaProbe } from './replica-probe.ts';
import { planReplicaFinals, repairAll } from '../final-plan.ts';

export const leaderlessLoads: LoadRules = {
  planFinals,
  repairAtEnd,
  watchWrites: (cluster) => new ReplicaProbe(cluster),
};

function planFinals(snapshot: Snapshot, cluster: ClusterConnection): FinalPlan {
  const { nodes } = snapshot;
  const placed = readPlacement(snapshot);
  const { n, w, sloppy } = placed.settings;
  const hasStandIns = nodes.length > n;
  // A sloppy write may be on a single home.
  const plan = planReplicaFinals(snapshot, sloppy && hasStandIns ? 1 : w, async (answering, prefix) => {
    const all = await Promise.all(answering.map((view) => readVersions(view, cluster, prefix)));
    const contents = new Map(
      all.flatMap((one, i) => (typeof one === 'string' ? [] : [[answering[i]!.id, one]])),
    );
    return { nodes: [...contents.keys()], pageAt: (id) => pageAt(id, contents, placed) };
  });
  const hints = nodes.reduce((sum, node) => sum + (readReplicaReport(node)?.hints.held ?? 0), 0);
  if (plan.readings.length === 0 || !hasStandIns || hints === 0) return plan;
  return {
    readings: [],
    doubt: `nodes still hold ${count(hints, 'hint')}, with writes that no replica may have`,
  };
}

/** A node that has no replica of a key asks those that have one, so it shows their joined contents. */
function pageAt(
  node: NodeId | null,
  contents: ReadonlyMap<NodeId, NodeVersions>,
  { ring, settings }: PlacedCluster,
): FinalPage {
  const all = [...contents.values()];
  const keys = new Set(all.flatMap((one) => [...one.keys.keys()]));
  return new Map(
    [...keys].flatMap((key) => {
      const asked = node !== null && ring.placeKey(key).readers.includes(node) ? [contents.get(node)!] : all;
      const versions = asked
        .map((one) => findVersions(one, key))
        .reduce((a, b) => joinVersions(a, b, settings.versions));
      const value = registerValue(valuesOf(versions));
      return value === null ? [] : [[key, value] as const];
    }),
  );
}

/** True if all replicas were compared, and no hint or message was left that could change one of them afterwards. */
async function repairAtEnd(
  cluster: ClusterConnection,
  settleMs: number,
  mustEnd: () => boolean,
): Promise<boolean> {
  const handedOff = leaderlessConditions['handed-off'].create([]);
  const { snapshot, missing } = await waitFor(
    cluster.freshSnapshot,
    (seen) => {
      if (mustEnd()) return null;
      return seen.nodes.some(({ pending }) => (pending ?? 0) > 0) ? 'writes are open' : handedOff(seen);
    },
    settleMs,
  );
  return !mustEnd() && (await repairAll(cluster, snapshot)) && missing === null;
}
