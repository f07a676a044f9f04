/**
 * Makes one socket drop its incoming packets, without root. With the option IP_MINTTL, Linux discards each packet whose
 * TTL is below a minimum before TCP acknowledges it. Node.js cannot set that option, so this file calls the C library
 * through node:ffi.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tryOr } from '../../lib/try-or.ts';
import { loadFfi } from './ffi.ts';
import { within } from './poll.ts';
import { hasProc } from './proc.ts';
import { readTcpRows } from './tcp-table.ts';

/** The methods do nothing to a socket that is closed. */
export interface PacketFilter {
  /** First acknowledges what has arrived. */
  drop(socket: Socket): void;
  accept(socket: Socket): void;
  /** Whether the peer has acknowledged all that this socket has sent. */
  isAcknowledged(socket: Socket): boolean;
}

/** The level and the number of each option. They are equal on all architectures. */
const options = { IP_MINTTL: [0, 21], TCP_INFO: [6, 11], TCP_QUICKACK: [6, 12] } as const;
const maxTtl = 255;
/** The index of `tcpi_unacked` among the 32-bit words of `struct tcp_info`. */
const unackedWord = 6;

/** Throws unless `whyNoPacketLoss` gives null. */
export function loadPacketFilter(): PacketFilter {
  // The symbols of the running program include those of its C library, whether that is glibc or musl.
  const { setsockopt, getsockopt } = loadFfi()!.dlopen(null, {
    setsockopt: { arguments: ['i32', 'i32', 'i32', 'pointer', 'u32'], return: 'i32' },
    getsockopt: { arguments: ['i32', 'i32', 'i32', 'pointer', 'pointer'], return: 'i32' },
  }).functions;
  const set = (socket: Socket, name: keyof typeof options, value: number): void => {
    const [level, option] = options[name];
    setsockopt(findDescriptor(socket), level, option, Int32Array.of(value), 4);
  };
  return {
    drop(socket) {
      set(socket, 'IP_MINTTL', maxTtl);
      set(socket, 'TCP_QUICKACK', 1);
    },
    accept: (socket) => set(socket, 'IP_MINTTL', 0),
    isAcknowledged(socket) {
      const info = new Uint32Array(unackedWord + 1);
      getsockopt(findDescriptor(socket), ...options.TCP_INFO, info, Uint32Array.of(info.byteLength));
      return info[unackedWord] === 0;
    },
  };
}

/** A clause; null if this system can drop packets. */
export async function whyNoPacketLoss(): Promise<string | null> {
  if (!hasProc()) return 'replab can drop packets only on Linux';
  const filter = tryOr(loadPacketFilter, null);
  if (filter === null) return 'this Node.js does not offer node:ffi, with which replab drops packets';
  return (await tryFilter(filter).catch(() => false)) ? null : 'this kernel drops no packets with IP_MINTTL';
}

/**
 * Sends one byte to a filtered socket, and checks that it neither arrives nor is acknowledged. That can fail because a
 * sandbox ignores the option or hides the socket table, or because the system's default TTL of 255 passes the filter.
 */
async function tryFilter(filter: PacketFilter): Promise<boolean> {
  const server = createServer().listen({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const sender = connect({ host: '127.0.0.1', port });
  const [accepted] = await Promise.all([once(server, 'connection'), once(sender, 'connect')]).finally(() =>
    server.close(),
  );
  const receiver = accepted[0] as Socket;
  const isUnacknowledged = async (): Promise<boolean> =>
    (await readTcpRows()).some((row) => row.remotePort === port && row.unacknowledgedBytes === 1);
  try {
    filter.drop(receiver);
    sender.write('?');
    await within(once(receiver, 'data'), 10);
    // The table is read twice, because the kernel can omit a row while other rows change.
    return ((await isUnacknowledged()) || (await isUnacknowledged())) && receiver.bytesRead === 0;
  } finally {
    for (const socket of [sender, receiver]) socket.on('error', () => {}).resetAndDestroy();
  }
}

/** Node.js has no public way to get it. */
function findDescriptor(socket: Socket): number {
  return (Reflect.get(socket, '_handle') as { readonly fd: number } | null)?.fd ?? -1;
}
