import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Crowd, Guest } from '../../lib/crowd.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ProxyConnection } from './connection.ts';
import type { Link } from './link.ts';
import { resetSocket, socketOptions } from './socket.ts';

export interface EntranceOptions {
  /** How long a new connection waits for a node. */
  readonly waitMs: number;
  /** Clients of other protocols would misread an error in RESP. */
  readonly speaksResp: boolean;
  readonly clients: Crowd<Guest>;
  /** The link from the entrance's place to a node; null while the node is down. */
  linkTo(node: NodeId): Link | null;
}

interface Waiting extends Guest {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
}

/**
 * The listener of a cluster address. It gives each new connection to the clients' link to a node that takes writes, so
 * the faults of that link apply. It reads no bytes itself.
 */
export class Entrance {
  readonly #options: EntranceOptions;
  readonly #server: Server;
  readonly #routed = new Map<ProxyConnection, NodeId>();
  /** Connections that no link has. A refused one stays here until it is closed. */
  readonly #waiting = new Set<Waiting>();
  #nodes: readonly NodeId[] = [];

  constructor(options: EntranceOptions) {
    this.#options = options;
    this.#server = createServer({ ...socketOptions, pauseOnConnect: true }, (socket) => {
      const link = this.#chooseLink();
      if (link === null) this.#holdSocket(socket);
      else this.#passSocket(socket, link);
    });
  }

  async listen(): Promise<number> {
    this.#server.listen({ host: '127.0.0.1', port: 0 });
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /**
   * Sets the nodes that take writes, the best first, and resets connections to other nodes. Without a successor they
   * stay open, because their node may only have missed a probe.
   */
  route(nodes: readonly NodeId[]): void {
    this.#nodes = nodes;
    const link = this.#chooseLink();
    if (link === null) return;
    for (const [connection, node] of this.#routed) if (!nodes.includes(node)) connection.reset();
    for (const waiting of this.#waiting) {
      if (!waiting.socket.writable) continue;
      this.#forget(waiting);
      this.#passSocket(waiting.socket, link);
    }
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    for (const guest of [...this.#waiting, ...this.#routed.keys()]) guest.giveWay();
    await closed;
  }

  #chooseLink(): Link | null {
    return this.#nodes.flatMap((node) => this.#options.linkTo(node) ?? [])[0] ?? null;
  }

  #passSocket(socket: Socket, link: Link): void {
    const connection = link.accept(socket.resume());
    this.#routed.set(connection, link.id.to);
    socket.once('close', () => this.#routed.delete(connection));
  }

  #holdSocket(socket: Socket): void {
    const waiting: Waiting = {
      socket,
      timer: setTimeout(() => this.#refuse(waiting), this.#options.waitMs),
      heardAt: 0,
      waits: false,
      giveWay: () => resetSocket(socket),
    };
    // 'close' always follows. Without a listener here, the error would end the proxy.
    socket.on('error', () => {});
    socket.once('close', () => this.#forget(waiting));
    this.#waiting.add(waiting);
    this.#options.clients.join(waiting);
  }

  /** No node got a byte, so the error is definite. The client has the same time again to read it and close. */
  #refuse({ socket, timer }: Waiting): void {
    if (!socket.writable || !this.#options.speaksResp) return resetSocket(socket);
    socket
      .resume()
      .end(`-CLUSTERDOWN no node took writes within ${formatDuration(this.#options.waitMs)}\r\n`);
    timer.refresh();
  }

  #forget(waiting: Waiting): void {
    clearTimeout(waiting.timer);
    if (this.#waiting.delete(waiting)) this.#options.clients.leave(waiting);
  }
}
