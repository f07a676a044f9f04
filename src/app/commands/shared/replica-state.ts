import { hasOneWriter, clientRules } from '../../../cluster/client/client-rules.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';

/**
 * True for the node that takes the writes and that other nodes follow. In a mode without a leader, it is false for all
 * nodes.
 */
export function leads({ id }: NodeView, { engine, mode, health }: Snapshot): boolean {
  return (
    (hasOneWriter(mode) || clientRules({ engine, mode }).regional !== undefined) &&
    health.shards[0]!.writers.includes(id)
  );
}

/**
 * True for a node that still has the role of a leader, because it does not know yet that another one has taken over.
 */
export function isReplaced({ id, role }: NodeView, { mode, nodes, health }: Snapshot): boolean {
  if (!hasOneWriter(mode)) return false;
  const { writers } = health.shards[0]!;
  return !writers.includes(id) && nodes.some((one) => writers.includes(one.id) && one.role === role);
}
