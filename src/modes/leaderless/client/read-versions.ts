import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { partitionOf } from '../../../replication/leaderless/ring.ts';
import {
  joinVersions,
  noVersions,
  parseVersions,
  withFloor,
  type KeyVersions,
  type VersionRule,
} from '../../../replication/leaderless/siblings.ts';
import type { VersionVector } from '../../../replication/causality/version-vector.ts';
import { tryReading, type VersionPage } from '../../../engines/replab/node-reader.ts';

const pageKeys = 1000;

export interface NodeVersions {
  /** Includes deleted keys. */
  readonly keys: ReadonlyMap<string, KeyVersions>;
  /** For each partition in which tombstones were collected, their joined clocks. */
  readonly floors?: VersionPage['floors'];
}

/** The versions as the node would send them to another one. */
export function findVersions({ keys, floors }: NodeVersions, key: string): KeyVersions {
  return withFloor(
    keys.get(key) ?? noVersions,
    JSON.parse(floors?.[partitionOf(key)] ?? '[]') as VersionVector,
  );
}

/** Each key with the versions that all these nodes have together. */
export function joinNodeVersions(
  nodes: readonly NodeVersions[],
  rule: VersionRule,
): readonly (readonly [string, KeyVersions])[] {
  return Array.from(new Set(nodes.flatMap(({ keys }) => [...keys.keys()])), (key) => [
    key,
    nodes.map((one) => findVersions(one, key)).reduce((a, b) => joinVersions(a, b, rule)),
  ]);
}

/**
 * Reads the versions of the keys on a node that begin with `prefix`. If the node cannot be read, the result is a text
 * that says why.
 */
export async function readVersions(
  view: NodeView,
  cluster: ClusterLogin,
  prefix = '',
): Promise<NodeVersions | string> {
  return await tryReading(view, cluster, async (reader) => {
    // A floor that is newer than the keys could cover a version that they lack.
    const { floors } = await reader.versions(null, 1);
    const keys = new Map<string, KeyVersions>();
    for (let after = prefix === '' ? null : prefix; ;) {
      const { rows, more } = await reader.versions(after, pageKeys);
      const own = rows.filter(([key]) => key.startsWith(prefix));
      for (const [key, text] of own) keys.set(key, parseVersions(text));
      if (!more || own.length < rows.length) return { keys, floors };
      after = rows.at(-1)![0];
    }
  });
}
