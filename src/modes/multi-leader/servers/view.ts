import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { MeshReplicaReport, MeshReport } from '../../../replication/multi-leader/servers/observer.ts';

/** The fields are null if the node did not answer. */
export type MeshNodeView = NodeView & {
  readonly [K in keyof MeshReplicaReport]: MeshReplicaReport[K] | null;
};

/** The snapshot of a multi-leader cluster on a real engine. */
export type MeshSnapshot = Omit<Snapshot, 'nodes'> & MeshReport & { readonly nodes: readonly MeshNodeView[] };
