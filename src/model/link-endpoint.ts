import { compareNodes, type NodeId } from '../replication/node-id.ts';

/** A client endpoint: `client` is at no distance from any node, and `client@eu` is in a region. */
export type ClientEndpoint = 'client' | `client@${string}`;

/** A sender of bytes: a node, or a client endpoint. */
export type LinkEndpoint = NodeId | ClientEndpoint;

/** A link: all connections that `from` dials to `to`. Nodes send only on connections that they have dialled. */
export interface LinkId {
  readonly from: LinkEndpoint;
  readonly to: NodeId;
}

export const clientEndpoint = 'client';

/** The client endpoint in a region, such as `client@eu`. Null: clients without a region. */
export function clientAt(region: string | null): ClientEndpoint {
  return region === null ? clientEndpoint : `${clientEndpoint}@${region}`;
}

export function isClientEndpoint(endpoint: LinkEndpoint): endpoint is ClientEndpoint {
  return endpoint === clientEndpoint || endpoint.startsWith(`${clientEndpoint}@`);
}

/** Null for clients without a region. */
export function regionOfClient(endpoint: ClientEndpoint): string | null {
  return endpoint === clientEndpoint ? null : endpoint.slice(clientEndpoint.length + 1);
}

/** The name of a link, such as `n1->n2`, for output and as a key. */
export function linkName(link: LinkId): string {
  return `${link.from}->${link.to}`;
}

/** All links: one for each ordered pair of nodes, then one from each client endpoint to each node. */
export function linksOf(
  nodes: readonly NodeId[],
  clients: readonly ClientEndpoint[] = [clientEndpoint],
): readonly LinkId[] {
  const sorted = nodes.toSorted(compareNodes);
  const pairs = sorted.flatMap((from) => sorted.filter((to) => to !== from).map((to) => ({ from, to })));
  return [...pairs, ...clients.flatMap((from) => sorted.map((to) => ({ from, to }) as const))];
}
