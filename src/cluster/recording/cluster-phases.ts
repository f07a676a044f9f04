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
    const started = name === 'reset' && events.find((one, k) => k > i && one.name === 'started');
    return started ? [{ resetMs: tMs, startedMs: started.tMs }] : [];
  });
}

/**
 * Nodes do not start or stop at the same moment. The result tells whether a node was not there at a time only because
 * of that: `up`, `reset` or `node add` had not started it yet, or `down` had begun.
 */
export function createAbsenceCheck(events: readonly ClusterEvent[]): (node: NodeId, atMs: number) => boolean {
  const byNode = new Map<NodeId, readonly ClusterEvent[]>();
  return (id, atMs) => {
    let own = byNode.get(id);
    if (own === undefined) {
      own = events.filter(({ name, node }) =>
        node === id ? isOneOf(name, 'node-added', 'started') : isOneOf(name, 'up', 'reset', 'down'),
      );
      byNode.set(id, own);
    }
    const next = findBoundary(own, ({ tMs }) => tMs <= atMs);
    const last = own[next - 1]?.name;
    return last === 'down' || (last !== 'started' && own[next]?.name === 'started');
  };
}
