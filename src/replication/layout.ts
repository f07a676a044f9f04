import type { NodeId } from './node-id.ts';

/** The region of each node that has one. */
export type NodeRegions = Readonly<Record<NodeId, string>>;

/**
 * The steps in which keys move to other nodes. `copying`: writes go to the old and the new replicas, reads to the old
 * ones. `reading`: reads go to the new ones. `leaving`: writes do too, but the old replicas still keep their data.
 */
export type ChangePhase = 'copying' | 'reading' | 'leaving';

/** The nodes that keep keys, for modes without a log in which replicas could agree on them. The host decides it. */
export interface Layout {
  /** Each new layout of a cluster has a higher number. */
  readonly number: number;
  readonly nodes: readonly NodeId[];
  readonly regions: NodeRegions;
  readonly change: { readonly to: readonly NodeId[]; readonly phase: ChangePhase } | null;
}

/** All that the host of such a mode tells its replicas. */
export interface Configuration {
  readonly options: Readonly<Record<string, string>>;
  readonly layout: Layout;
}

export function firstLayout(nodes: readonly NodeId[], regions: NodeRegions = {}): Layout {
  return { number: 1, nodes, regions, change: null };
}

/** All nodes, including one that joins or leaves. */
export function nodesOfLayout({ nodes, change }: Layout): readonly NodeId[] {
  return [...new Set([...nodes, ...(change?.to ?? [])])];
}
