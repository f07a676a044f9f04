import type { ClientKind } from '../../cluster/client/client-rules.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { ordinaryLagMs, type HealthFinding } from '../../replication/status/observer.ts';

/** True for the finding that a follower of this shard is behind, if it is so only for a moment and without a fault. */
export function isOrdinaryLag(
  { topic, node }: HealthFinding,
  shard: number,
  { nodes, faults, options }: Snapshot,
  kind: ClientKind,
): boolean {
  const replica = nodes.find(({ id }) => id === node)?.replicas[shard];
  if (topic !== 'behind' || faults.length > 0 || replica?.role == null) return false;
  return (kind.descriptor.fields.picture.sketch({ ...replica }, options).lagMs ?? Infinity) < ordinaryLagMs;
}
