import { hash48 } from '../../lib/hash.ts';
import { compareNodes, type NodeId } from '../node-id.ts';
import { versionPartitions } from '../versions-core.ts';

/** From 0 to 255: the top 8 bits of the key's hash. */
export function partitionOf(key: string): number {
  return Math.floor(hash48(key) / 2 ** 40);
}

/**
 * The `n` nodes that keep the keys of a partition, the first choice first. Each member draws a number for the partition
 * and the highest ones win (rendezvous hashing), so a new member takes over its share and moves nothing else.
 */
export function homesOf(partition: number, members: readonly NodeId[], n: number): readonly NodeId[] {
  return members
    .map((node) => ({ node, draw: hash48(`${partition} ${node}`) }))
    .toSorted((a, b) => b.draw - a.draw || compareNodes(a.node, b.node))
    .slice(0, n)
    .map(({ node }) => node);
}

/** The homes of each partition. */
export type HomeTable = readonly (readonly NodeId[])[];

export function tabulateHomes(members: readonly NodeId[], n: number): HomeTable {
  return Array.from({ length: versionPartitions }, (_, partition) => homesOf(partition, members, n));
}
