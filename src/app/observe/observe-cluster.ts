import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import type { Observation } from './observation.ts';

/** Looks at a cluster once, and changes nothing in it. */
export async function observeCluster(
  cluster: ClusterConnection,
  _wish: { readonly keys?: readonly string[] | undefined } = {},
): Promise<Observation> {
  return { kind: cluster.kind, snapshot: await cluster.freshSnapshot() };
}
