/**
 * A leader is degraded while it acknowledges writes without its synchronous followers. It must say so in the event log,
 * and not only in its status: `degraded` must be true exactly from the event `sync-degraded` to an event that ends it.
 */
import type { NodeId } from '../../../replication/node-id.ts';
import type { EventName } from '../../../replication/events/event.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { must } from '../must.ts';
import type { Turn } from '../turn.ts';

/** After one of these events, a leader is no longer degraded. */
const degradedEnds: readonly EventName[] = [
  'sync-restored',
  'config',
  'stepped-down',
  'promoted',
  'recovered',
];

export class DegradedRule {
  /** The nodes that are degraded according to their events. */
  readonly #degraded = new Set<NodeId>();

  /** Called when the process of the node has ended. */
  forget(node: NodeId): void {
    this.#degraded.delete(node);
  }

  check({ node, effects, after }: Turn<SingleLeaderStatus>): void {
    for (const effect of effects) {
      if (effect.type !== 'trace') continue;
      if (effect.event.name === 'sync-degraded') this.#degraded.add(node.id);
      else if (degradedEnds.includes(effect.event.name)) this.#degraded.delete(node.id);
    }
    const byEvents = this.#degraded.has(node.id);
    const statusAgrees = after === null || after.degraded === byEvents;
    must(statusAgrees, 'a leader that goes on without its followers says so', () => ({
      node: node.id,
      degraded: after?.degraded,
      said: byEvents,
    }));
  }
}
