import type { History } from '../history/operation.ts';

const stops = ['killed', 'stopped', 'exited', 'paused'];
const starts = ['started', 'resumed'];

/** Whether a node runs after an event with this name. Null: the event does not change that. */
export function isRunningAfter(event: string): boolean | null {
  if (stops.includes(event)) return false;
  return starts.includes(event) ? true : null;
}

/** An added node has a record of its log. A missing record proves nothing, so only an event takes a node away. */
export function listFinalNodes(
  first: readonly string[],
  { logs = [], happened = [] }: History,
): readonly string[] {
  const nodes = new Set([...first, ...logs.map(({ node }) => node)]);
  for (const { name, node } of happened) if (name === 'node-removed' && node !== null) nodes.delete(node);
  return [...nodes];
}
