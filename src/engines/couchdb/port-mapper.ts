/**
 * An Erlang node asks a port mapper (epmd) where another node listens. Each node gets its own mapper here, in the supervisor,
 * which names the proxy's links of that node. So all traffic passes the proxy without a port that all callers share. And no
 * real epmd starts, which would outlive the node.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { ServerNode } from '../../cluster/servers/server.ts';

const requests = { register: 120, findPort: 122 } as const;
const answers = { registered: 118, port: 119 } as const;
/** An ordinary node over TCP and IPv4, which speaks the versions 6 to 5 of the protocol. */
const nodeFacts = [77, 0, 0, 6, 0, 5];

/** Returns the port of a mapper that ends with the node. */
export async function startPortMapper(node: Pick<ServerNode, 'signal' | 'readSetting'>): Promise<number> {
  const { signal } = node;
  const server = createServer((socket) => {
    const close = (): void => void socket.destroy();
    signal.addEventListener('abort', close);
    socket.on('error', () => {}).once('close', () => signal.removeEventListener('abort', close));
    let received = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 2 || received.length < 2 + received.readUInt16BE()) return;
      socket.removeAllListeners('data');
      answer(socket, received.subarray(2), node.readSetting().peers);
    });
  });
  signal.throwIfAborted();
  await once(server.listen({ host: '127.0.0.1', port: 0, signal }), 'listening');
  return (server.address() as AddressInfo).port;
}

function answer(socket: Socket, request: Buffer, peers: Readonly<Record<string, number>>): void {
  // A node stays registered while this connection is open. The random number tells its starts apart.
  if (request[0] === requests.register)
    return void socket.write(Buffer.from([answers.registered, 0, ...randomBytes(3), 4]));
  if (request[0] !== requests.findPort) return void socket.destroy();
  const name = request.subarray(1);
  const port = Object.hasOwn(peers, name.toString()) ? peers[name.toString()]! : null;
  // A result code, and for a known node its port, its protocol, its name, and no extra data.
  const found =
    port === null ? [1] : [0, ...splitWord(port), ...nodeFacts, ...splitWord(name.length), ...name, 0, 0];
  socket.end(Buffer.from([answers.port, ...found]));
}

function splitWord(number: number): readonly number[] {
  return [number >> 8, number & 0xff];
}
