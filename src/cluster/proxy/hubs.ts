/**
 * A hub is one port at which all nodes reach a service of one node. Some servers need that, because they tell each other
 * their addresses, as Redis Sentinels do. But each pair of nodes has its own link in the proxy, with its own faults.
 *
 * So the hub finds out who calls. For example, n1 dials the hub of n2, and the hub hands the socket, unread, to the link
 * from n1 to n2. A process that belongs to no node gets the link from clients, unless the service is `peer`.
 */
import type { Socket } from 'node:net';
import { assert } from '../../lib/assert.ts';
import { clientEndpoint, linkName } from '../../model/link-endpoint.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { KeptPort } from './kept-port.ts';
import { createLink, isLinkHeld, type Link, type LinkDependencies } from './link.ts';
import type { ProxyMethods } from './message.ts';
import { findSocketOwner, type ProcessRoots } from '../os/process-sockets.ts';
import { resetSocket } from './socket.ts';
import { parseSourceAddress } from '../os/source-address.ts';

interface HubOptions extends Pick<LinkDependencies, 'counts'> {
  readonly service: string;
  /** The processes of each node that runs now. */
  readonly processes: ProcessRoots;
  readonly dialsFromOwnAddress: boolean;
  refuses(service: string): boolean;
  /** The link to the hub's node from a node, or from clients (null). Null if that link is closed. */
  linkFrom(caller: NodeId | null): Link | null;
}

/** The service on which servers trust each other without a login, as the members of etcd do. Only nodes may call it. */
const nodesOnlyService = 'peer';

class Hub {
  readonly #options: HubOptions;
  readonly #port: KeptPort;
  readonly #sockets = new Set<Socket>();

  constructor(options: HubOptions) {
    this.#options = options;
    this.#port = new KeptPort((socket) => {
      this.#sockets.add(socket);
      // 'close' always follows. Without a listener here, the error would end the proxy.
      socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket));
      void this.#pass(socket);
    });
  }

  listen(port: number): Promise<number> {
    return this.#port.open(port, true);
  }

  updatePort(): void {
    this.#port.setRefusing(this.#options.refuses(this.#options.service));
  }

  close(): void {
    this.#port.close();
    for (const socket of this.#sockets) resetSocket(socket);
  }

  /**
   * Null for a client. The source address names the node if its servers can choose one, as Redis can on Linux. Otherwise
   * this searches for the process that has the socket, which takes tens of milliseconds.
   */
  async #findCaller({ remoteAddress, remotePort = 0, localPort = 0 }: Socket): Promise<NodeId | null> {
    const { dialsFromOwnAddress, processes } = this.#options;
    if (remoteAddress === undefined) throw new Error('the caller has reset the connection');
    if (dialsFromOwnAddress) return parseSourceAddress(remoteAddress);
    return await findSocketOwner({ localPort: remotePort, remotePort: localPort }, () => new Map(processes));
  }

  /**
   * Hands the socket to the link of its caller. If the caller cannot be identified, the socket is reset. It may be a
   * node's, and on the link of clients its bytes would bypass a cut between the nodes.
   */
  async #pass(socket: Socket): Promise<void> {
    const { service, processes, counts, linkFrom } = this.#options;
    const mayCall = (caller: NodeId | null): boolean =>
      caller === null ? service !== nodesOnlyService : processes.has(caller);
    const link = await this.#findCaller(socket).then(
      (caller) => (mayCall(caller) ? linkFrom(caller) : null),
      () => null,
    );
    if (link === null || socket.destroyed) return resetSocket(socket);
    if (link.id.from === clientEndpoint) counts.openedToNodes += 1;
    link.accept(socket.resume(), service);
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
    { node: to, services, wanted = {}, dialsFromOwnAddress = false }: ProxyMethods['openHubs']['params'],
    shared: LinkDependencies,
  ): Promise<Record<string, number>> {
    assert(!this.#open.has(to), 'the hubs of a node are opened once', { to });
    const loop = createLink({ from: to, to, isStream: true }, shared);
    const linkFrom = (caller: NodeId | null): Link | null =>
      caller === to ? loop : (this.#links.get(linkName({ from: caller ?? clientEndpoint, to })) ?? null);

    // The port of a service that is down refuses connections, unless a fault holds a link to it: that caller must meet silence.
    const refuses = (service: string): boolean => {
      const isDown = shared.upstreamOf(to)?.servicePorts?.[service] === undefined;
      return isDown && ![...this.#links.values()].some((link) => link.id.to === to && isLinkHeld(link));
    };
    const options = {
      processes: this.#processes,
      dialsFromOwnAddress,
      refuses,
      linkFrom,
      counts: shared.counts,
    };
    const hubs = services.map((service) => new Hub({ ...options, service }));
    this.#open.set(to, { loop, hubs });
    this.updatePorts();

    // If the wanted port is taken, any port will do.
    const ports = await Promise.all(
      hubs.map((hub, at) => hub.listen(wanted[services[at]!] ?? 0).catch(() => hub.listen(0))),
    );
    return Object.fromEntries(services.map((service, at) => [service, ports[at]!]));
  }

  /** Lets each hub refuse or listen, as its node and the faults now demand. */
  updatePorts(): void {
    for (const { hubs } of this.#open.values()) for (const hub of hubs) hub.updatePort();
  }

  identify(node: NodeId, pids: readonly number[]): void {
    if (pids.length === 0) this.#processes.delete(node);
    else this.#processes.set(node, pids);
  }

  /** Closes the hubs of one node, or of all nodes. */
  close(only?: NodeId): void {
    const closing = [...this.#open].filter(([node]) => only === undefined || node === only);
    for (const [node] of closing) this.#open.delete(node);
    for (const [, { loop, hubs }] of closing) {
      loop.close();
      for (const hub of hubs) hub.close();
    }
  }
}
