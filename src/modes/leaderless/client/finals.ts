import { count, someOf } from '../../../lib/text.ts';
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
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { FinalPlan, LoadRules } from '../../../cluster/client/load-rules.ts';
import { ReplicaProbe } from './replica-probe.ts';
import { hasFaultBesidesTraps } from '../../../faults/trap.ts';

export const leaderlessLoads: LoadRules = {
  planFinals,
  repairAtEnd,
  watchWrites: (snapshot) => new ReplicaProbe(snapshot),
};

/**
 * Decides which final values are known. Every acknowledged write is on w disks, so w silent nodes may hide one, and
 * then no value is final. If replicas differ although nothing keeps them apart any more, their values are shown as they
 * are. Otherwise the replicas may still come to agree, so only their joined contents are final.
 */
function planFinals(snapshot: Snapshot): FinalPlan {
  const { nodes, faults, health, cluster } = snapshot;
  const placed = readPlacement(snapshot);
  const { n, w, sloppy } = placed.settings;
  const hasStandIns = nodes.length > n;
  // A sloppy write may be on a single home.
  const copies = sloppy && hasStandIns ? 1 : w;
  const answering = nodes.filter(({ state, role }) => state === 'running' && role !== null);
  const silent = nodes.flatMap((node) => (answering.includes(node) ? [] : [node.id]));
  if (silent.length >= copies)
    return {
      readings: [],
      doubt: `${someOf(silent)} did not answer, and may have writes that no other node has`,
    };
  const hints = answering.reduce((sum, node) => sum + readReplicaReport(node)!.hints.held, 0);
  if (hasStandIns && hints > 0)
    return {
      readings: [],
      doubt: `nodes still hold ${count(hints, 'hint')}, with writes that no replica may have`,
    };
  const doubt = health.shards[0]!.difference || null;
  const isOver = !hasFaultBesidesTraps(faults) && silent.length === 0;
  const shown = doubt === null || isOver ? answering.map(({ id }) => id) : [null];
  const read = async (prefix: string): Promise<readonly (FinalPage | null)[]> => {
    const all = await Promise.all(answering.map((view) => readVersions(view, cluster, prefix)));
    const contents = new Map(
      all.flatMap((one, i) => (typeof one === 'string' ? [] : [[answering[i]!.id, one]])),
    );
    const isKnown = nodes.length - contents.size < copies;
    return shown.map((id) =>
      isKnown && (id === null || contents.has(id)) ? pageAt(id, contents, placed) : null,
    );
  };
  return { doubt, readings: [{ nodes: shown, read }] };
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
  if (mustEnd()) return false;
  try {
    const { skipped } = await cluster.request('repair', { nodes: [] });
    return missing === null && !hasFaultBesidesTraps(snapshot.faults) && skipped.length === 0;
  } catch (error) {
    if (error instanceof ReplabError && error.code !== 'internal') return false;
    throw error;
  }
}
