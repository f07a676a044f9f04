import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import type { StampedValue } from '../../../cluster/client/client-rules.ts';
import { tryReading } from '../../../engines/replab/node-reader.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { parseVersions } from '../../../replication/leaderless/siblings.ts';

/** A page begins after a name, so it has to reach past the keys that begin like this one. */
const pageRows = 200;

export async function readReplicaTimestamps(
  { options }: Snapshot,
  cluster: ClusterLogin,
  nodes: readonly NodeView[],
  key: string,
): Promise<readonly StampedValue[]> {
  if (options['versions'] !== 'lww') return [];
  const after = Array.from(key).slice(0, -1).join('');
  const pages = await Promise.all(
    nodes.map((view) => tryReading(view, cluster, (reader) => reader.versions(after, pageRows))),
  );
  return pages.flatMap((page, i) => {
    const text = typeof page === 'string' ? undefined : page.rows.find(([name]) => name === key)?.[1];
    return parseVersions(text ?? null).siblings.map(({ value, wall }) => ({
      node: nodes[i]!.id,
      value,
      timestamp: wall,
    }));
  });
}
