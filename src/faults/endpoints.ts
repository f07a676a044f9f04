import { clientAt, isClientEndpoint, type LinkEndpoint } from '../model/link-endpoint.ts';
import { compareNodes, type NodeId } from '../replication/node-id.ts';

/** Sorts nodes by number, then clients by region, so that equal sets of endpoints have equal texts. */
export function compareEndpoints(a: LinkEndpoint, b: LinkEndpoint): number {
  if (isClientEndpoint(a) && isClientEndpoint(b)) return a < b ? -1 : Number(a > b);
  if (isClientEndpoint(a) || isClientEndpoint(b))
    return Number(isClientEndpoint(a)) - Number(isClientEndpoint(b));
  return compareNodes(a, b);
}

/** The reason why `text` is not an endpoint of this cluster; null when it is one. */
export function endpointFault(text: string, { nodes, regions }: Named): string | null {
  if (!isClientEndpoint(text)) return nodeFault(text, nodes);
  const endpoints = [null, ...regions].map(clientAt);
  if (endpoints.includes(text)) return null;
  return `there is no place "${text}"; the places of clients are ${endpoints.join(', ')}`;
}

/** The reason why `text` is not a node of this cluster; null when it is one. */
export function nodeFault(text: string, nodes: readonly NodeId[]): string | null {
  if (nodes.includes(text)) return null;
  const what = text === '' ? 'a name is missing' : `there is no node "${text}"`;
  return `${what}; the nodes are ${nodes.toSorted(compareNodes).join(', ')}`;
}

/** The names that exist in a cluster. */
export interface Named {
  readonly nodes: readonly NodeId[];
  readonly regions: readonly string[];
}

/** The senders and the receivers of a fault on links. */
export interface Ends {
  readonly from: readonly LinkEndpoint[];
  readonly to: readonly LinkEndpoint[];
}

/** Parses `n1:n2`, or `n1:n2,n3` with several endpoints on a side. Returns a text with the reason if it is not valid. */
export function readEnds(text: string, existing: Named, expected: string): Ends | string {
  const sides = text.split(':').map((side) => side.split(','));
  const [from, to] = sides;
  if (sides.length !== 2 || from === undefined || to === undefined) return expected;
  for (const side of [from, to]) {
    for (const [at, endpoint] of side.entries()) {
      const fault = endpointFault(endpoint, existing);
      if (fault !== null) return fault;
      if (side.indexOf(endpoint) !== at) return `${endpoint} is named twice on one side`;
    }
  }
  if (from.length === 1 && to.length === 1 && from[0] === to[0]) return `${from[0]} has no link to itself`;
  return { from: from.toSorted(compareEndpoints), to: to.toSorted(compareEndpoints) };
}

export function formatEnds({ from, to }: Ends): string {
  return `${from.join(',')}:${to.join(',')}`;
}
