/**
 * The replication topology: which region's leader sends changes to which. With the regions eu, us and asia, `circular` has
 * the edges eu → us, us → asia and asia → eu, and `star:us` has edges in both directions between us and each other region. A
 * user can also list the edges, as in `eu:us,us:eu`.
 */
import { nodeOfActor, type ActorId } from '../causality/actor.ts';
import type { Layout, NodeRegions } from '../layout.ts';
import type { NodeId } from '../node-id.ts';

/** The regions that have nodes, in the order of their first nodes. A node without a region is a region of its own. */
export class RegionMap {
  readonly names: readonly string[];
  readonly #nodes: ReadonlyMap<string, readonly NodeId[]>;
  readonly #regions: NodeRegions;

  constructor({ nodes, regions }: Pick<Layout, 'nodes' | 'regions'>) {
    this.#regions = regions;
    this.#nodes = Map.groupBy(nodes, (node) => this.regionOf(node));
    this.names = [...this.#nodes.keys()];
  }

  regionOf(node: NodeId): string {
    return this.#regions[node] ?? node;
  }

  regionOfActor(actor: ActorId): string {
    return this.regionOf(nodeOfActor(actor));
  }

  nodesIn(region: string): readonly NodeId[] {
    return this.#nodes.get(region) ?? [];
  }

  /** The region that a word names, by its own name or by one of its nodes; null if there is none. */
  find(word: string): string | null {
    return this.names.find((name) => name === word || this.nodesIn(name).includes(word)) ?? null;
  }
}

/** The leader of `from` sends changes to the leader of `to`. */
export interface TopologyEdge {
  readonly from: string;
  readonly to: string;
}

interface TopologyKind {
  readonly summary: string;
  /** Whether the topology has this edge. `names` has the regions in order; `hub` is the first, unless the user names one. */
  connects(edge: TopologyEdge, all: { readonly names: readonly string[]; readonly hub: string }): boolean;
  readonly hasHub?: true;
}

export const topologyKinds: Readonly<Record<string, TopologyKind>> = {
  'all-to-all': { summary: 'each leader sends to all others', connects: () => true },
  circular: {
    summary: 'each leader sends to the next one, which passes the changes on',
    connects: ({ from, to }, { names }) => to === names[(names.indexOf(from) + 1) % names.length],
  },
  star: {
    summary: 'all changes go through a hub: the first region, or the one in star:HUB',
    connects: ({ from, to }, { hub }) => from === hub || to === hub,
    hasHub: true,
  },
};

/** The words in a topology that must name regions; null if the text is no topology. */
export function listNamedRegions(text: string): readonly string[] | null {
  const [kind = '', ...hubs] = text.split(':');
  if (Object.hasOwn(topologyKinds, kind)) {
    const maxHubs = topologyKinds[kind]!.hasHub ? 1 : 0;
    return hubs.length <= maxHubs ? hubs : null;
  }
  return text.split(',').every((edge) => /^[\w-]+:[\w-]+$/.test(edge)) ? text.split(/[,:]/) : null;
}

export function listEdges(text: string, regions: RegionMap): readonly TopologyEdge[] {
  const { names } = regions;
  const pairs = names.flatMap((from) => names.flatMap((to) => (from === to ? [] : [{ from, to }])));
  const [kind = '', hub = names[0]!] = text.split(':');
  if (Object.hasOwn(topologyKinds, kind))
    return pairs.filter((edge) => topologyKinds[kind]!.connects(edge, { names, hub: regions.find(hub)! }));

  const given = text.split(',').map((edge) => edge.split(':').map((word) => regions.find(word)));
  return pairs.filter(({ from, to }) => given.some(([a, b]) => a === from && b === to));
}

/** The regions that the changes of `origin` reach, including itself. */
export function findReached(edges: readonly TopologyEdge[], origin: string): ReadonlySet<string> {
  const reached = new Set([origin]);
  for (const region of reached) {
    for (const { from, to } of edges) if (from === region) reached.add(to);
  }
  return reached;
}
