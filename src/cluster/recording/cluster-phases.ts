/**
 * Reads two things from a cluster's events, for the interpretation of its messages: when a `reset` began the data anew, and
 * when a node was absent only because the cluster was starting or stopping.
 */
import type { ClusterEvent } from '../../model/event.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { isOneOf } from '../../replication/events/event.ts';

/** A `reset`, which begins a new incarnation of the data. */
export interface NewIncarnation {
  readonly resetMs: number;
  /** The first new node has started. Until shortly before that, old nodes may still send. */
  readonly startedMs: number;
}

export function listNewIncarnations(events: readonly ClusterEvent[]): readonly NewIncarnation[] {
  return events.flatMap(({ name, tMs }, i) => {
    if (name !== 'reset') return [];
    const started = events.find((later, k) => k > i && later.name === 'started');
    return started ? [{ resetMs: tMs, startedMs: started.tMs }] : [];
  });
}

/**
 * Nodes do not start or stop at the same moment: if n1 starts at 10 ms and n2 at 30 ms, a heartbeat at 20 ms misses n2. The
 * returned function detects such an absence: `up`, `reset` or `node add` had not started the node yet, or `down` had begun.
 */
export function createAbsenceCheck(events: readonly ClusterEvent[]): (node: NodeId, atMs: number) => boolean {
  const byNode = new Map<NodeId, readonly ClusterEvent[]>();
  const listLifecycle = (id: NodeId): readonly ClusterEvent[] =>
    events.filter(({ name, node }) =>
      node === id ? isOneOf(name, 'node-added', 'started') : isOneOf(name, 'up', 'reset', 'down'),
    );
  return (id, atMs) => {
    const lifecycle = byNode.getOrInsertComputed(id, listLifecycle);

    const nextIndex = findBoundary(lifecycle, ({ tMs }) => tMs <= atMs);
    const previous = lifecycle[nextIndex - 1]?.name;
    const isAboutToStart = previous !== 'started' && lifecycle[nextIndex]?.name === 'started';
    return previous === 'down' || isAboutToStart;
  };
}
