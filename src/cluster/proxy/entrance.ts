/**
 * An entrance is the listener of a cluster address: one port that leads to the leader, as a load balancer or a DNS name
 * does. (The address of the followers has one too.) The supervisor sets its route after each round of probes.
 *
 * For example, with the route `[n1]`, a new connection goes to the link from clients to n1, with that link's faults, limits
 * and counts. After a failover the route is `[n2]`, and `--address` (`route.old`) decides about the connections at n1:
 *
 *     close                 they are reset
 *     stale                 they stay, and new ones go to n1 too while the route is `pinned` there
 *     silent, blackhole     they stay open, but get no more data
 */
import type { Socket } from 'node:net';
import type { Crowd, Guest } from '../../lib/crowd.ts';
import { formatDuration } from '../../lib/duration.ts';
import { isSilencing, noAddressConnections, type AddressConnections } from '../../model/address.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Blackhole } from './blackhole.ts';
import type { ProxyConnection } from './connection.ts';
import { KeptPort } from './kept-port.ts';
import type { Link } from './link.ts';
import type { EntranceRoute, OpenEntrance } from './message.ts';
import { resetSocket } from './socket.ts';

export interface EntranceOptions {
  /** How long a new connection waits for a node. */
  readonly waitMs: number;
  /** Clients of other protocols would misread an error in RESP. */
  readonly speaksResp: boolean;
  /** The limited slots for connections of clients. `giveWay` resets a connection. */
  readonly clients: Crowd<Guest>;
  readonly blackhole: Blackhole;
  /** The link from the entrance's endpoint to a node; null while the node takes no new clients. */
  linkTo(node: NodeId): Link | null;
}

/** A new connection that waits, unread, until its route has a node that is up. */
interface Waiting extends Guest {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
  /** The node at which the route was pinned when the connection came. */
  readonly pinned: NodeId | undefined;
}

interface Routed {
  readonly node: NodeId;
  /** The last field of `AddressConnections` in which it was counted, so that it counts only once in each. */
  counted: 'opened' | 'sentToOldLeader' | 'stayed' | 'stuck';
}

export class Entrance {
  readonly #options: EntranceOptions;
  readonly #port = new KeptPort((socket) => this.#accept(socket));
  readonly #routed = new Map<ProxyConnection, Routed>();
  /** Connections that no link has yet. A refused one stays here until it is closed. */
  readonly #waiting = new Set<Waiting>();
  /** These have left their link, so neither a fault nor the death of their node resets them. */
  readonly #silenced = new Set<Guest>();
  readonly #counts = { ...noAddressConnections };
  #route: EntranceRoute = { nodes: [] };
  #turn = 0;

  constructor(options: EntranceOptions) {
    this.#options = options;
  }

  listen({ port = 0, mayRefuse = false }: OpenEntrance): Promise<number> {
    return this.#port.open(port, mayRefuse);
  }

  route(route: EntranceRoute): void {
    this.#route = route;
    this.#port.setRefusing(route.pinned?.isDown === true);
    if (!isSilencing(route.old)) for (const guest of this.#silenced) guest.giveWay();

    // Without a successor connections stay open, because their node may only have missed a probe.
    if (this.#listLinks().length > 0) {
      for (const [connection, routed] of this.#routed) {
        if (this.#isOld(routed.node)) this.#leaveBehind(connection, routed);
      }
    }
    this.#passWaiting();
  }

  /** Call this when a node begins or ceases to take clients, and before it has closed their connections. */
  noteUpstream(node: NodeId): void {
    if (this.#route.old === 'stale') this.#passWaiting();
    if (!isSilencing(this.#route.old) || this.#options.linkTo(node) !== null) return;
    for (const [connection, routed] of this.#routed) if (routed.node === node) this.#silence(connection);
  }

  count(): Required<AddressConnections> {
    // A connection counts as open only until its client's FIN, because a paused node never closes its side.
    const stale = [...this.#routed].filter(
      ([{ hasDiallerEnded }, { node }]) => !hasDiallerEnded && this.#isOld(node),
    );
    if (this.#route.spreads === true)
      return {
        ...noAddressConnections,
        openedToReplicas: this.#counts.opened,
        readersAtLeader: stale.length,
        readersStayed: this.#counts.stayed,
        readersSilenced: this.#counts.silenced,
      };
    return { ...this.#counts, atOldLeader: stale.length + this.#silenced.size };
  }

  close(): void {
    this.#port.close();
    for (const guest of [...this.#waiting, ...this.#silenced, ...this.#routed.keys()]) guest.giveWay();
  }

  #accept(socket: Socket): void {
    this.#counts.opened += 1;
    const pinned = this.#route.pinned?.node;
    const link = this.#chooseLink(pinned);
    if (link === null) this.#holdSocket(socket, pinned);
    else this.#passSocket(socket, link);
  }

  /** Whether the route has moved away from this node, as from a former leader. */
  #isOld(node: NodeId): boolean {
    const { nodes, spared = [] } = this.#route;
    return nodes.length > 0 && !nodes.includes(node) && !spared.includes(node);
  }

  #listLinks(): readonly Link[] {
    return this.#route.nodes.flatMap((node) => this.#options.linkTo(node) ?? []);
  }

  #chooseLink(pinned: NodeId | undefined): Link | null {
    if (pinned !== undefined) return this.#options.linkTo(pinned);
    const links = this.#listLinks();
    if (this.#route.spreads === true) this.#turn += 1;
    return links[this.#turn % links.length] ?? null;
  }

  /** Applies `route.old` to a connection whose node the route has left. */
  #leaveBehind(connection: ProxyConnection, routed: Routed): void {
    // `spreads` marks the address of the followers. Its connections fall silent only when their node goes down
    // (`noteUpstream`), because a follower that was promoted has not vanished.
    if (isSilencing(this.#route.old) && this.#route.spreads !== true) return this.#silence(connection);
    if (this.#route.old === 'stale') {
      if (!connection.hasDiallerEnded) this.#countStay(routed);
      return;
    }
    this.#counts.closed += 1;
    this.#routed.delete(connection);
    connection.reset();
  }

  /**
   * Counts a connection that is open at an old leader as `stayed`, and also as `stuck` once the route is no longer
   * pinned there. While it is pinned, even a correct pool opens new connections to the old leader. So these count only
   * if they are still open afterwards.
   */
  #countStay(routed: Routed): void {
    const hasMoved = this.#route.pinned?.node !== routed.node;
    if (routed.counted === 'stuck' || (routed.counted === 'sentToOldLeader' && !hasMoved)) return;
    if (routed.counted !== 'stayed') this.#counts.stayed += 1;
    if (hasMoved) this.#counts.stuck += 1;
    routed.counted = hasMoved ? 'stuck' : 'stayed';
  }

  /** Holds the client's socket until the client gives up. */
  #silence(connection: ProxyConnection): void {
    this.#routed.delete(connection);
    const socket = connection.detach();
    if (socket.destroyed || socket.readableEnded) return void socket.destroy();
    const guest = { heardAt: connection.heardAt, waits: false, giveWay: () => resetSocket(socket) };
    this.#counts.silenced += 1;
    this.#silenced.add(guest);
    this.#options.clients.join(guest);
    if (this.#route.old === 'blackhole') void this.#options.blackhole.add(socket);
    socket.once('end', () => socket.destroy());
    socket.once('close', () => {
      this.#silenced.delete(guest);
      this.#options.clients.leave(guest);
    });
  }

  /**
   * Passes each waiting connection to its node, if that takes clients now. Under `stale`, a connection keeps the node
   * that it was pinned to, as a client keeps the answer of DNS. So it also reaches an old leader whose restart takes
   * longer than the address is stale.
   */
  #passWaiting(): void {
    const { old, pinned } = this.#route;
    for (const waiting of this.#waiting) {
      if (pinned?.isDown === true) waiting.giveWay();
      if (!waiting.socket.writable) continue;
      const link = this.#chooseLink(old === 'stale' ? waiting.pinned : undefined);
      if (link === null) continue;
      this.#forget(waiting);
      this.#passSocket(waiting.socket, link);
    }
  }

  #passSocket(socket: Socket, link: Link): void {
    const connection = link.accept(socket.resume());
    const isOld = this.#isOld(link.id.to);
    const routed: Routed = { node: link.id.to, counted: isOld ? 'sentToOldLeader' : 'opened' };
    if (isOld) {
      this.#counts.sentToOldLeader += 1;
      this.#countStay(routed);
    }
    this.#routed.set(connection, routed);
    socket.once('close', () => this.#routed.delete(connection));
  }

  #holdSocket(socket: Socket, pinned: NodeId | undefined): void {
    const waiting: Waiting = {
      socket,
      pinned,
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

  /**
   * Ends a connection that has waited too long. A RESP client first gets an error, which is definite because no node
   * got a byte. It then has `waitMs` again to read the error and close, before the timer resets the connection.
   */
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

export function sumEntrances(entrances: readonly Entrance[]): AddressConnections {
  const sum = { ...noAddressConnections };
  for (const counts of entrances.map((entrance) => entrance.count()))
    for (const name of Object.keys(sum) as (keyof typeof sum)[]) sum[name] += counts[name];
  return sum;
}
