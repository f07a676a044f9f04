import { assert } from '../lib/assert.ts';
import { joinWithAnd } from '../lib/text.ts';

/** The name of a node, for the life of the cluster: `n1`, `n2`, … Nodes that run the user's program begin at `n0`. */
export type NodeId = string;

/**
 * Identifies one incarnation of a node's storage. A wiped or restored node has forgotten what it did, so it gets a new
 * id. Otherwise it could vote twice, or reuse an epoch or the counter of a write. The supervisor issues the id, node.db
 * keeps it, and it is unique in the cluster. The number contains the node and the incarnation, so that it can be
 * printed without a table.
 */
export type DiskId = number;

/** No disk. The epoch of an empty log has it. */
export const noDisk: DiskId = 0;

const nodesPerIncarnation = 1024;

/** 1 for `n1`. Throws if `node` is not the name of a node. */
function ordinalOf(node: NodeId): number {
  assert(isNodeName(node), 'a node is named n1 to n1023, or n0', { node });
  return Number(node.slice(1));
}

/** For code that knows no cluster, and must accept the nodes of any: like `isNodeId`, but also true for `n0`. */
export function isNodeName(text: string): boolean {
  return text === 'n0' || isNodeId(text);
}

/** True for the names that nodes of replab and of databases can have. */
export function isNodeId(text: string): boolean {
  const match = /^n([1-9]\d{0,3})$/.exec(text);
  return match !== null && Number(match[1]) < nodesPerIncarnation;
}

/** The `incarnation`-th disk of a node; incarnations count from 1. */
export function diskOf(node: NodeId, incarnation = 1): DiskId {
  // The first disk of n0 must not be `noDisk`.
  return (incarnation - 1) * nodesPerIncarnation + (ordinalOf(node) || nodesPerIncarnation);
}

/** The number of the disk among the disks of its node; 1 for the first. */
export function incarnationOf(disk: DiskId): number {
  return Math.max(1, Math.ceil(disk / nodesPerIncarnation));
}

/** `n2` for the first disk of n2, `n2.2` for its second, `-` for no disk. */
export function diskName(disk: DiskId): string {
  if (disk === noDisk) return '-';
  const incarnation = incarnationOf(disk);
  return incarnation === 1 ? nodeOfDisk(disk) : `${nodeOfDisk(disk)}.${incarnation}`;
}

export function nodeOfDisk(disk: DiskId): NodeId {
  return `n${disk % nodesPerIncarnation}`;
}

/** The inverse of `diskName`; null if `text` does not name a disk. */
export function parseDisk(text: string): DiskId | null {
  if (text === '-') return noDisk;
  const match = /^(n[1-9]\d{0,3})(?:\.([1-9]\d{0,5}))?$/.exec(text);
  if (match === null || !isNodeId(match[1]!)) return null;
  return diskOf(match[1]!, match[2] === undefined ? 1 : Number(match[2]));
}

/** Orders nodes by number: n2 before n10. */
export function compareNodes(a: NodeId, b: NodeId): number {
  return ordinalOf(a) - ordinalOf(b);
}

/** `n1, n2 and n3`, for sentences. */
export function nodeList(nodes: readonly NodeId[]): string {
  return joinWithAnd(nodes.toSorted(compareNodes)) || 'none';
}
