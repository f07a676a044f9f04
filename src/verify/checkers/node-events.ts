import type { History } from '../history/operation.ts';
import { isOneOf } from '../../replication/events/event.ts';

/** Whether a node runs after an event with this name. Null: the event does not change that. */
export function isRunningAfter(event: string): boolean | null {
  if (isOneOf(event, 'killed', 'stopped', 'exited', 'paused')) return false;
  return isOneOf(event, 'started', 'resumed') ? true : null;
}

/** An added node has a record of its log. A missing record proves nothing, so only an event takes a node away. */
export function listFinalNodes(
  first: readonly string[],
  { logs = [], happened = [] }: History,
): readonly string[] {
  const nodes = new Set([...first, ...logs.map(({ node }) => node)]);
  for (const { name, node } of happened)
    if (isOneOf(name, 'node-removed') && node !== null) nodes.delete(node);
  return [...nodes];
}
