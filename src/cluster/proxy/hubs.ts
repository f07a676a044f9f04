import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { once } from 'node:events';
import { assert } from '../../lib/assert.ts';
import { clientPlace, linkName } from '../../model/place.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { createLink, type Link, type LinkDependencies } from './link.ts';
import { findSocketOwner, type ProcessRoots } from './process-sockets.ts';
import { resetSocket, socketOptions } from './socket.ts';

interface HubOptions {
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
class Hub {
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

/** The hubs of all nodes, and the processes by which they know a caller. */
export class Hubs {
  readonly #links: ReadonlyMap<string, Link>;
  readonly #processes = new Map<NodeId, readonly number[]>();
  /** `loop` carries the calls of a node to itself. No fault acts on it, and no snapshot shows it. */
  readonly #open = new Map<NodeId, { readonly loop: Link; readonly hubs: readonly Hub[] }>();

  constructor(links: ReadonlyMap<string, Link>) {
    this.#links = links;
  }

  async open(
    to: NodeId,
    services: readonly string[],
    shared: LinkDependencies,
    wanted: Readonly<Record<string, number>> = {},
  ): Promise<Record<string, number>> {
    assert(!this.#open.has(to), 'the hubs of a node are opened once', { to });
    const loop = createLink({ from: to, to, isStream: true }, shared);
    const linkFrom = (caller: NodeId | null): Link | null =>
      caller === to ? loop : (this.#links.get(linkName({ from: caller ?? clientPlace, to })) ?? null);
    const hubs = services.map((service) => new Hub({ service, processes: this.#processes, linkFrom }));
    this.#open.set(to, { loop, hubs });
    const ports = await Promise.all(
      hubs.map((hub, at) => hub.listen(wanted[services[at]!] ?? 0).catch(() => hub.listen(0))),
    );
    return Object.fromEntries(services.map((service, at) => [service, ports[at]!]));
  }

  identify(node: NodeId, pids: readonly number[]): void {
    if (pids.length === 0) this.#processes.delete(node);
    else this.#processes.set(node, pids);
  }

  /** Closes the hubs of one node, or of all nodes. */
  async close(only?: NodeId): Promise<void> {
    const closing = [...this.#open].filter(([node]) => (only ?? node) === node);
    for (const [node] of closing) this.#open.delete(node);
    await Promise.all(closing.flatMap(([, { loop, hubs }]) => [loop, ...hubs].map((one) => one.close())));
  }
}
