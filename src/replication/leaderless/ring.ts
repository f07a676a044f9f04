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
 * The members in the order in which they become homes of a partition. Each member draws a number for the partition
 * and the highest ones win (rendezvous hashing), so a new member takes over its share and moves nothing else.
 */
function rankNodes(partition: number, members: readonly NodeId[]): readonly NodeId[] {
  return members
    .map((node) => ({ node, draw: hash48(`${partition} ${node}`) }))
    .toSorted((a, b) => b.draw - a.draw || compareNodes(a.node, b.node))
    .map(({ node }) => node);
}

/** The nodes of one partition. Unless the members change, the first four fields name the same homes. */
export interface Placement {
  readonly readers: readonly NodeId[];
  /** A write needs its level in each of these sets. */
  readonly writeSets: readonly (readonly NodeId[])[];
  /** The nodes of all `writeSets`. */
  readonly writers: readonly NodeId[];
  /** The nodes that keep their data of the partition. */
  readonly keepers: readonly NodeId[];
  /** The nodes that may hold hints for the homes, the first choice first. */
  readonly standIns: readonly NodeId[];
}

type ReplicaCounts = Pick<LeaderlessSettings, 'n' | 'perRegion'>;

/** Places partitions on the nodes of one layout. */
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
    const old = this.#chooseHomes(order.filter((node) => nodes.includes(node)));
    const next = this.#chooseHomes(staying);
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

  #chooseHomes(order: readonly NodeId[]): readonly NodeId[] {
    const { n, perRegion } = this.#counts;
    if (perRegion === null) return order.slice(0, n);
    const chosen = Object.entries(perRegion).flatMap(([region, count]) =>
      order.filter((node) => this.regionOf(node) === region).slice(0, count),
    );
    return order.filter((node) => chosen.includes(node));
  }
}
