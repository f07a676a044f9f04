/** Reads the state of nodes from the events of a cluster that a history records, such as `killed` or `node-removed`. */
import type { History } from '../history/operation.ts';
import { isOneOf } from '../../replication/events/event.ts';

/** Whether a node runs after an event with this name. Null: the event does not change that. */
export function isRunningAfter(event: string): boolean | null {
  if (isOneOf(event, 'killed', 'stopped', 'exited', 'paused')) return false;
  return isOneOf(event, 'started', 'resumed') ? true : null;
}

/**
 * The nodes at the end of a history: the `first` ones, plus each node whose log the history records, minus the removed
 * ones. A node without such a record may only have failed to answer, so only the event `node-removed` takes a node away.
 */
export function listFinalNodes(
  first: readonly string[],
  { logs = [], happened = [] }: History,
): readonly string[] {
  const nodes = new Set([...first, ...logs.map(({ node }) => node)]);
  for (const { name, node } of happened)
    if (isOneOf(name, 'node-removed') && node !== null) nodes.delete(node);
  return [...nodes];
}
