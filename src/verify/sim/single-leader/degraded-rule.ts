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

/**
 * Checks that a leader reports in the event log when it goes on without its followers, and that its status says the
 * same.
 */
export class DegradedRule {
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
    const said = this.#degraded.has(node.id);
    must(
      after === null || after.degraded === said,
      'a leader that goes on without its followers says so',
      () => ({
        node: node.id,
        degraded: after?.degraded,
        said,
      }),
    );
  }
}
