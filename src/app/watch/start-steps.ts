/**
 * Three nodes report a dozen events before their cluster is ready, which would fill the screen. A list of events leaves the
 * routine ones out, so that `up` stands for the whole start. Anything unusual, such as a crash, keeps its row:
 *
 *     in the log     up  started  started  exited  started  promoted  following  ready  killed  started
 *     on the screen  up                    exited                                       killed  started
 */
import type { ClusterEvent } from '../../model/event.ts';
import type { EventName } from '../../replication/events/event.ts';

const routine: ReadonlySet<EventName> = new Set([
  'started',
  'promote',
  'config',
  'promoted',
  'following',
  'subscribed',
  'links-verified',
  'ready',
]);

/** The routine events from each `up` to its `ready`. */
export function findStartSteps(events: readonly ClusterEvent[]): ReadonlySet<ClusterEvent> {
  const steps = new Set<ClusterEvent>();
  let isStarting = false;
  for (const event of events) {
    if (event.name === 'up') isStarting = true;
    if (isStarting && routine.has(event.name)) steps.add(event);
    if (event.name === 'ready') isStarting = false;
  }
  return steps;
}
