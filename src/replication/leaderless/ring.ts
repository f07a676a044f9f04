/**
 * Places keys on nodes. A key belongs to one of 256 partitions, and each partition ranks all nodes. The first n nodes are
 * its *preference list*, and each of these is a *natural replica*. The others are *fallback nodes*. With n = 3 and the
 * ranking n4, n1, n3, n2, the keys are on n4, n1 and n3, and n2 can hold hints for them. With `n` per region, the list has
 * the first nodes of each region.
 *
 * The hash functions must never change, because stored keys must be found again.
 */
import { hash48 } from '../../lib/hash.ts';
import { nodesOfLayout, type Layout } from '../layout.ts';
import { compareNodes, type NodeId } from '../node-id.ts';
import { partitionOfHash } from '../store/versions-core.ts';
import type { LeaderlessSettings } from './settings.ts';

/** From 0 to 255: the top 8 bits of the key's hash. */
export function partitionOf(key: string): number {
  return partitionOfHash(hash48(key));
}

/**
 * Rendezvous hashing: each member gets a hash for the partition, and the highest come first. So a new member takes over its
 * share of the partitions, and moves nothing else.
 */
function rankNodes(partition: number, members: readonly NodeId[]): readonly NodeId[] {
  return members
    .map((node) => ({ node, score: hash48(`${partition} ${node}`) }))
    .toSorted((a, b) => b.score - a.score || compareNodes(a.node, b.node))
    .map(({ node }) => node);
}

/**
 * The nodes of one partition. The first four fields all name its preference list, except while a node joins or leaves: then
 * the partition can have an old and a new list.
 */
export interface Placement {
  /** The list whose responses count for a read: the old one until the keys are copied. */
  readonly readers: readonly NodeId[];
  /** A write needs a quorum in each of these lists: in both until the last phase of the change, `leaving`. */
  readonly writeSets: readonly (readonly NodeId[])[];
  /** The nodes of all `writeSets`. */
  readonly writers: readonly NodeId[];
  /** The nodes that keep their data of the partition: those of both lists. */
  readonly keepers: readonly NodeId[];
  /** The fallback nodes, the first choice first. */
  readonly standIns: readonly NodeId[];
}

type ReplicaCounts = Pick<LeaderlessSettings, 'n' | 'perRegion'>;

/** Places partitions on the nodes of one layout, which lists the cluster's nodes and any change in progress. */
export class Ring {
  readonly layout: Layout;
  readonly #counts: ReplicaCounts;
  readonly #placements = new Map<number, Placement>();

  constructor(layout: Layout, counts: ReplicaCounts) {
    this.layout = layout;
    this.#counts = counts;
  }

  readonly regionOf = (node: NodeId): string | null => this.layout.regions[node] ?? null;

  placeKey(key: string): Placement {
    return this.place(partitionOf(key));
  }

  place(partition: number): Placement {
    let placement = this.#placements.get(partition);
    if (placement === undefined) {
      placement = this.#compute(partition);
      this.#placements.set(partition, placement);
    }
    return placement;
  }

  #compute(partition: number): Placement {
    const { nodes, change } = this.layout;
    const order = rankNodes(partition, nodesOfLayout(this.layout));
    const staying = order.filter((node) => (change?.to ?? nodes).includes(node));
    const old = this.#choosePreferenceList(order.filter((node) => nodes.includes(node)));
    const next = this.#choosePreferenceList(staying);

    const keepers = [...new Set([...old, ...next])];
    const writesBoth = keepers.length > next.length && change?.phase !== 'leaving';
    return {
      readers: change?.phase === 'copying' ? old : next,
      writeSets: writesBoth ? [old, next] : [next],
      writers: writesBoth ? keepers : next,
      keepers,
      standIns: staying.filter((node) => !keepers.includes(node)),
    };
  }

  #choosePreferenceList(order: readonly NodeId[]): readonly NodeId[] {
    const { n, perRegion } = this.#counts;
    if (perRegion === null) return order.slice(0, n);
    const chosen = Object.entries(perRegion).flatMap(([region, count]) =>
      order.filter((node) => this.regionOf(node) === region).slice(0, count),
    );
    return order.filter((node) => chosen.includes(node));
  }
}
