import type { NodeView, Snapshot } from '../../../../model/snapshot.ts';
import type { NodeId } from '../../../../replication/node-id.ts';

/** True if no fault has begun or ended, and no node has another state or role. */
export function isUnchanged(a: Snapshot, b: Snapshot): boolean {
  const stamp = (snapshot: Snapshot): string =>
    [
      ...snapshot.faults.map(({ id }) => id),
      ...snapshot.nodes.map(({ id }) => findStatus(snapshot, id)),
    ].join();
  return stamp(a) === stamp(b);
}

export function isNewer(a: Snapshot, b: Snapshot): boolean {
  return (a.seq - b.seq || a.events - b.events) > 0;
}

/** Null if the node is starting, has missed the probe, or has ended since its answer. */
export function findStatus(snapshot: Snapshot, id: NodeId): string | null {
  const { state = 'removed', role = null } = findView(snapshot, id) ?? {};
  if ((state === 'killed' || state === 'stopped') && role !== null) return null;
  return state === 'running' ? role : state === 'starting' ? null : state;
}

export function findView({ nodes }: Snapshot, node: NodeId): NodeView | undefined {
  return nodes.find(({ id }) => id === node);
}
