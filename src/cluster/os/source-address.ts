import { diskOf, nodeOfDisk, type NodeId } from '../../replication/node-id.ts';

/** Linux has all of 127.0.0.0/8 on its loopback interface. macOS has only 127.0.0.1. */
export const hasSourceAddresses = process.platform === 'linux';

/** The address from which the servers of a node can dial, so that a hub knows them at once: 127.77.0.2 for n2. */
export function sourceAddressOf(node: NodeId): string {
  const number = diskOf(node);
  return `127.77.${Math.floor(number / 256)}.${number % 256}`;
}

/** The inverse of `sourceAddressOf`; null for any other address. */
export function parseSourceAddress(address: string): NodeId | null {
  const [, high, low] = /^127\.77\.([0-3])\.(\d+)$/.exec(address) ?? [];
  return high === undefined ? null : nodeOfDisk(256 * Number(high) + Number(low));
}
