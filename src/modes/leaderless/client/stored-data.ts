import type { ReadStoredData } from '../../../cluster/client/read-dataset.ts';
import { listStringKeys } from '../../../model/dataset.ts';
import { valuesOf } from '../../../replication/leaderless/siblings.ts';
import { joinNodeVersions, readVersions, type NodeVersions } from './read-versions.ts';
import { readPlacement } from './view.ts';

/** A write may be on any of its homes, so this needs all nodes. */
export const readJoinedData: ReadStoredData = async (snapshot, cluster) => {
  const nodes: NodeVersions[] = [];
  for (const view of snapshot.nodes) {
    const read = await readVersions(view, cluster);
    if (typeof read === 'string') return `${view.id}: ${read}`;
    nodes.push(read);
  }
  const joined = joinNodeVersions(nodes, readPlacement(snapshot).settings.versions);
  return { keys: listStringKeys(joined.map(([key, all]) => [key, valuesOf(all)])), tables: [], unread: [] };
};
