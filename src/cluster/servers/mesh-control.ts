import type { MeshStatus } from '../../replication/multi-leader/servers/status.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerControl } from './server.ts';

/**
 * The supervisor's connection to one server of a real engine in the multi-leader mode, in which every node takes writes.
 * Such an engine has these duties beyond those of `ServerControl` and `ServerRecipe`:
 *
 * - `configure` makes the server replicate from exactly the nodes of `listMeshSources`, which may be down or not started yet.
 * - At the first start, all servers start together, and `ServerNode.source` is null.
 * - At a later start, `source` is a running node, or null if there is none. A server with an empty disk copies the data
 *   and the positions of that node, in `prepare` or `begin`, or throws if it cannot.
 */
export interface MeshControl extends ServerControl<MeshStatus> {
  /** Leaves out the transaction from `source` at which the server has halted, and goes on with the next one. */
  skip(source: NodeId): Promise<void>;
}
