import type { MeshStatus } from '../../../replication/multi-leader/engines/status.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerControl } from '../real/server.ts';

/**
 * A server in a cluster in which every node takes writes. All servers start together, with `source` null. `configure`
 * makes the server copy from exactly the nodes of `listMeshSources`; these may be down, or may not have started yet.
 *
 * A node that joins later, or that has lost its disk, gets a running node as `source`. `prepare` or `begin` then copies
 * the data of that node together with its positions, or throws if the engine cannot.
 */
export interface MeshControl extends ServerControl<MeshStatus> {
  /** Leaves out the transaction from `source` at which the server has halted, and goes on with the next one. */
  skip(source: NodeId): Promise<void>;
}
