import type { NodeId } from '../../../replication/node-id.ts';
import type { RouteFacts } from './address-routes.ts';

/** A running node may miss probes for this long before it loses its clients. */
const graceMs = 5000;

/**
 * The nodes of one shard that the cluster address may route to. A round of probes leaves out a node that answers late.
 * Where several nodes accept writes, the address would then reset the connections to that node, although no fault was
 * injected. So the node keeps its rank for a grace period, as behind the health check of a load balancer.
 */
export class RoutableWriters {
  /** The last routable nodes, the best first, each with the time at which a round last reported it as a writer. */
  #reportedAtMs = new Map<NodeId, number>();

  update({ writers, replicas, states }: RouteFacts, nowMs: number): readonly NodeId[] {
    if (writers.length === 0) return writers;
    const previous = this.#reportedAtMs;
    // If all writers are new, they have replaced the previous ones, and clients have to move at once.
    const isFailover = !writers.some((id) => previous.has(id));
    const routable = writers.map((id): [NodeId, number] => [id, nowMs]);
    for (const [rank, [id, atMs]] of [...previous].entries()) {
      const hasMissedProbe = states.get(id) === 'running' && replicas[id] === undefined;
      if (hasMissedProbe && !isFailover && nowMs - atMs < graceMs) routable.splice(rank, 0, [id, atMs]);
    }
    this.#reportedAtMs = new Map(routable);
    return [...this.#reportedAtMs.keys()];
  }
}
