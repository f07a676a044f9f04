import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ManagedNode } from '../../../cluster/supervisor/nodes/node.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';

/** The field `shard` of facts and events. It is left out if the cluster has a single shard. */
export function shardField({ spec }: OperatorDependencies, shard: number): { readonly shard?: number } {
  return spec.shards === 1 ? {} : { shard };
}

export function findRunning({ spec, roster }: OperatorDependencies, id: NodeId): ManagedNode {
  const node = roster.requireNode(id);
  if (node.process === null)
    throw new ReplabError('node-down', { cluster: spec.name, node: id, state: node.state });
  return node;
}
