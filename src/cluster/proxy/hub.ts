import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { NodeId } from '../../replication/node-id.ts';
import type { Link } from './link.ts';
import { findSocketOwner, type ProcessRoots } from './process-sockets.ts';
import { resetSocket, socketOptions } from './socket.ts';

export interface HubOptions {
  readonly service: string;
  /** The processes of each node that runs now. */
  readonly processes: ProcessRoots;
  /** The link to the hub's node from a node, or from clients (null). Null if that link is closed. */
  linkFrom(caller: NodeId | null): Link | null;
}

/**
 * The one address at which all nodes reach a service of a node. It finds the process that calls, and gives the
 * connection to the link from that node. It reads no bytes itself.
 */
export class Hub {
  readonly #options: HubOptions;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  constructor(options: HubOptions) {
    this.#options = options;
    this.#server = createServer({ ...socketOptions, pauseOnConnect: true }, (socket) => {
      this.#sockets.add(socket);
      // 'close' always follows. Without a listener here, the error would end the proxy.
      socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket));
      void this.#pass(socket);
    });
  }

  async listen(port: number): Promise<number> {
    this.#server.listen({ host: '127.0.0.1', port });
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    for (const socket of this.#sockets) resetSocket(socket);
    await closed;
  }

  /** An unknown caller is reset, because its bytes could pass a cut on the link of clients. */
  async #pass(socket: Socket): Promise<void> {
    const { service, processes, linkFrom } = this.#options;
    const end = { localPort: socket.remotePort ?? 0, remotePort: socket.localPort ?? 0 };
    const link = await findSocketOwner(end, () => new Map(processes)).then(
      (caller) => (caller === null || processes.has(caller) ? linkFrom(caller) : null),
      () => null,
    );
    if (link === null || socket.destroyed) resetSocket(socket);
    else link.accept(socket.resume(), service);
  }
}
