import { isNodeId, type NodeId } from '../replication/node-id.ts';
import {
  clientAt,
  isClientEndpoint,
  regionOfClient,
  type ClientEndpoint,
  type LinkEndpoint,
} from './link-endpoint.ts';

/** The latency from region to region in one direction, in ms. It contains all regions, even those without nodes. */
export type LatencyMatrix = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** The region of each node, and the latencies between the regions. */
export interface Regions {
  readonly of: Readonly<Record<NodeId, string>>;
  readonly latencyMs: LatencyMatrix;
}

const namePattern = /^[a-z][a-z0-9-]{0,30}$/;
/** Words that have another meaning wherever the name of a region is allowed. */
const taken = ['all', 'client'];

/** The reason why `name` cannot be the name of a region; null if it can. */
function regionNameFault(name: string): string | null {
  if (!namePattern.test(name)) {
    return `${JSON.stringify(name)} is not a valid name for a region: use up to 31 lower-case letters, digits and dashes, with a letter first`;
  }
  if (isNodeId(name)) return `${name} is the name of a node, so a region cannot have this name`;
  return taken.includes(name) ? `${name} has another meaning, so a region cannot have this name` : null;
}

export function regionNames(regions: Regions | undefined): readonly string[] {
  return regions === undefined ? [] : Object.keys(regions.latencyMs);
}

/** All client endpoints: `client`, and one in each region. */
export function clientEndpoints(regions: Regions | undefined): readonly ClientEndpoint[] {
  return [null, ...regionNames(regions)].map(clientAt);
}

/** Null if the cluster has no regions, and for clients without a region. */
export function regionOf(regions: Regions | undefined, endpoint: LinkEndpoint): string | null {
  if (isClientEndpoint(endpoint)) return regionOfClient(endpoint);
  return regions?.of[endpoint] ?? null;
}

/**
 * The latency in one direction. It is 0 if an endpoint has no region, and within a region unless the matrix has a value for
 * it.
 */
export function latencyMs(regions: Regions | undefined, from: LinkEndpoint, to: LinkEndpoint): number {
  const [a, b] = [regionOf(regions, from), regionOf(regions, to)];
  return a === null || b === null ? 0 : (regions?.latencyMs[a]?.[b] ?? 0);
}

/** The longest round trip between two regions; 0 without regions. */
export function longestRoundTripMs(regions: Regions | undefined): number {
  const names = regionNames(regions);
  const matrix = regions?.latencyMs ?? {};
  return Math.max(0, ...names.flatMap((a) => names.map((b) => matrix[a]![b]! + matrix[b]![a]!)));
}

/** The regions as the user types them, such as `eu:n1,n4/us:n2/ap:n3`. */
export function formatRegions(regions: Regions): string {
  return regionNames(regions)
    .map((name) => {
      const nodes = Object.keys(regions.of).filter((node) => regions.of[node] === name);
      return nodes.length === 0 ? name : `${name}:${nodes.join(',')}`;
    })
    .join('/');
}

export interface Dealt {
  readonly names: readonly string[];
  readonly of: Readonly<Record<NodeId, string>>;
  readonly nodes: readonly NodeId[];
}

/**
 * Parses `eu,us,ap`, which deals the nodes to the regions in turn, or `eu:n1,n2/us:n3`, which names the nodes of each
 * region. If `nodes` is null, the text also decides the number of nodes: as many as it names, or one for each region
 * but at least `fewest`. Returns a text with the reason if it is not valid.
 */
export function parseRegions(text: string, nodes: readonly NodeId[] | null, fewest: number): Dealt | string {
  const dealt = text.includes(':') ? named(text, nodes) : inTurn(text, nodes, fewest);
  if (typeof dealt === 'string') return dealt;
  for (const [at, name] of dealt.names.entries()) {
    const fault = regionNameFault(name);
    if (fault !== null) return fault;
    if (dealt.names.indexOf(name) !== at) return `region ${name} is named twice`;
  }
  return dealt;
}

function inTurn(text: string, nodes: readonly NodeId[] | null, fewest: number): Dealt | string {
  const names = text.split(',');
  const all = nodes ?? nodesUpTo(Math.max(fewest, names.length));
  return {
    names,
    nodes: all,
    of: Object.fromEntries(all.map((node, i) => [node, names[i % names.length]!])),
  };
}

function named(text: string, nodes: readonly NodeId[] | null): Dealt | string {
  const groups = text.split('/').map((group) => group.split(':'));
  const of: Record<NodeId, string> = {};
  for (const [name = '', members, more] of groups) {
    if (more !== undefined) return 'write "/" between two regions, such as eu:n1,n2/us:n3';
    for (const node of members?.split(',') ?? []) {
      if (!isNodeId(node) && nodes?.includes(node) !== true) return `${JSON.stringify(node)} is not a node`;
      if (Object.hasOwn(of, node)) return `${node} is in two regions`;
      of[node] = name;
    }
  }
  const all = nodes ?? nodesUpTo(Object.keys(of).length);
  const stranger = Object.keys(of).find((node) => !all.includes(node));
  if (stranger !== undefined) return `there is no node ${stranger}; the nodes are ${all.join(', ')}`;
  const homeless = all.find((node) => !Object.hasOwn(of, node));
  if (homeless !== undefined) return `${homeless} is in no region`;
  return {
    names: groups.map(([name = '']) => name),
    nodes: all,
    of: Object.fromEntries(all.map((node) => [node, of[node]!])),
  };
}

export function nodesUpTo(count: number, first = 1): readonly NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${i + first}`);
}
