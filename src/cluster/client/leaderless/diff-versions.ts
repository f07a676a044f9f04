import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterDiff } from '../diff-cluster.ts';
import { compareVersions, type ReadNode } from './compare-versions.ts';
import { readVersions } from './read-versions.ts';
import { readPlacement } from './view.ts';

/** Reads the versions of all keys of all nodes, and compares them. */
export async function diffVersions(snapshot: Snapshot): Promise<ClusterDiff> {
  const read = await Promise.all(
    snapshot.nodes.map(async (view): Promise<ReadNode> => ({
      node: view.id,
      contents: await readVersions(view, snapshot.cluster),
    })),
  );
  return compareVersions(read, readPlacement(snapshot));
}
