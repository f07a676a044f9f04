/**
 * Gives each node its own loopback address to dial from, such as 127.77.0.2 for n2. Where all nodes call the same port of the
 * proxy, the source address then tells it at once which node calls, and so which faults apply.
 */
import { diskOf, nodeOfDisk, type NodeId } from '../../replication/node-id.ts';

/** Linux has all of 127.0.0.0/8 on its loopback interface. macOS has only 127.0.0.1. */
export const hasSourceAddresses = process.platform === 'linux';

export function sourceAddressOf(node: NodeId): string {
  // The id of a node's first disk is the number of the node.
  const number = diskOf(node);
  return `127.77.${Math.floor(number / 256)}.${number % 256}`;
}

/** The inverse of `sourceAddressOf`; null for any other address. */
export function parseSourceAddress(address: string): NodeId | null {
  const [, high, low] = /^127\.77\.([0-3])\.(\d+)$/.exec(address) ?? [];
  return high === undefined ? null : nodeOfDisk(256 * Number(high) + Number(low));
}
