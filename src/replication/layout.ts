import type { NodeId } from './node-id.ts';

/** The region of each node that has one. */
export type NodeRegions = Readonly<Record<NodeId, string>>;

/**
 * The steps in which keys move to other nodes, as after `node add`:
 *
 *     copying   writes go to the old and the new replicas, and reads to the old ones
 *     reading   reads go to the new replicas
 *     leaving   writes do too, but the old replicas still keep their data
 */
export type ChangePhase = 'copying' | 'reading' | 'leaving';

/**
 * The nodes that keep keys. A mode without a log has no place in which its replicas could agree on them, so their host (the
 * supervisor or the simulator) decides, and tells every replica.
 */
export interface Layout {
  /** Each new layout of a cluster has a higher number. */
  readonly number: number;
  readonly nodes: readonly NodeId[];
  readonly regions: NodeRegions;
  /** While keys move: the nodes that will keep them afterwards. */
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
