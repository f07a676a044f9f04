import type { MeshStatus } from '../../replication/multi-leader/servers/status.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerControl } from './server.ts';

/**
 * A server in a cluster in which every node takes writes. All servers start together, with `source` null. `configure`
 * makes the server copy from exactly the nodes of `listMeshSources`; these may be down, or may not have started yet.
 *
 * At each later start, `source` is a running node, or null if there is none. It matters only for an empty disk: `prepare`
 * or `begin` then copies the data of that node together with its positions, or throws if it cannot.
 */
export interface MeshControl extends ServerControl<MeshStatus> {
  /** Leaves out the transaction from `source` at which the server has halted, and goes on with the next one. */
  skip(source: NodeId): Promise<void>;
}
