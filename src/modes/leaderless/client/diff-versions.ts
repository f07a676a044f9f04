import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterDiff, DiffContext, NodeResult } from '../../../cluster/client/diff-cluster.ts';
import { compareVersions, type ReadNode } from './compare-versions.ts';
import { readVersions } from './read-versions.ts';
import { readPlacement, readReplicaReport } from './view.ts';

/** Reads the versions of all keys of all nodes, and compares them. */
export async function diffVersions(snapshot: Snapshot, { cluster }: DiffContext): Promise<ClusterDiff> {
  const read = await Promise.all(
    snapshot.nodes.map(async (view): Promise<ReadNode> => ({
      node: view.id,
      contents: await readVersions(view, cluster),
    })),
  );
  const diff = compareVersions(read, readPlacement(snapshot));
  // A hint can have an acknowledged write that no home has.
  const nodes = diff.nodes.map((one): NodeResult => {
    const holder = snapshot.nodes.find((view) => one.node in (readReplicaReport(view)?.hints.homes ?? {}));
    return one.state !== 'equal' || holder === undefined
      ? one
      : { node: one.node, state: 'unknown', reason: `${holder.id} holds hints for it` };
  });
  return { ...diff, nodes };
}
