import { lanes, type Lane } from '../../replication/messages/message-class.ts';
import { nodeOfDisk, type DiskId, type NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';

/** The version of the protocol between nodes. Frames have their own version. */
export const transportProtocol = 1;

/**
 * The first frame of a connection between nodes, which identifies the sender. It gets no reply: the sender would have to
 * wait for one, so a cut in one direction would stop both. Only a message on the reverse link proves anything.
 */
export interface Hello extends Message {
  readonly class: 'hello';
  readonly protocol: number;
  /** Proves that the sender belongs to the cluster. */
  readonly token: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly disk: DiskId;
  /** The number of starts with that disk. */
  readonly boot: number;
  /** The number of this connection among all that the sender has dialled in that boot. */
  readonly dial: number;
  readonly lane: Lane;
}

export type HelloFault =
  | 'hello-missing'
  | 'hello-repeated'
  | 'hello-malformed'
  | 'hello-protocol'
  | 'hello-token'
  | 'hello-to'
  | 'hello-from'
  /** The disk, boot or dial is older than that of an earlier hello. */
  | 'hello-stale';

export interface HelloExpectation {
  readonly token: string;
  readonly self: NodeId;
  readonly members: readonly NodeId[];
}

/** Returns the hello, or the reason to close the connection. The receiver checks for `hello-stale`. */
export function checkHello(message: Message, expected: HelloExpectation): Hello | HelloFault {
  if (message.class !== 'hello') return 'hello-missing';
  const hello = message as Partial<Hello>;
  if (hello.protocol !== transportProtocol) return 'hello-protocol';
  if (hello.token !== expected.token) return 'hello-token';
  if (hello.to !== expected.self) return 'hello-to';
  const { from, disk, boot, dial, lane } = hello;
  if (from === undefined || from === expected.self || !expected.members.includes(from)) return 'hello-from';
  if (!isCount(disk) || !isCount(boot) || !isCount(dial)) return 'hello-malformed';
  if (lane === undefined || !lanes.includes(lane)) return 'hello-malformed';
  if (nodeOfDisk(disk) !== from) return 'hello-from';
  return message as Hello;
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

/** Identifies one run of a peer's process. */
export interface Incarnation {
  readonly disk: DiskId;
  readonly boot: number;
}

/**
 * The later incarnation is the larger one. The disk comes first, because each new disk has a higher id and counts its boots
 * from 1.
 */
export function compareIncarnations(a: Incarnation, b: Incarnation): number {
  return a.disk - b.disk || a.boot - b.boot;
}
