/**
 * Drops the packets of clients, as a machine that has vanished does, so that their TCP keepalive and user timeout fire.
 * For example, with `--address blackhole`, the kernel no longer acknowledges anything that a client of the old leader sends.
 *
 * The proxy then gets neither a request nor a FIN or RST. So it reads the client's end of each connection in the kernel's
 * socket table. It closes its own end only on proof that the client has given up: an early close would cure the hang under test.
 */
import type { Socket } from 'node:net';
import { shareRuns } from '../../lib/serial-queue.ts';
import { loadPacketFilter, type PacketFilter } from '../os/packet-loss.ts';
import { pollUntil } from '../os/poll.ts';
import { readTcpRows, type TcpRow } from '../os/tcp-table.ts';

const pollMs = 250;
/** Linux delays an acknowledgement by at most 200 ms. */
const delayedAckMs = 250;

export class Blackhole {
  /** Reads the state of the clients now, and not at the next poll. */
  readonly refresh = shareRuns(() => this.#readClients());
  /** The sockets that drop packets, each with the last state of its client. */
  readonly #clients = new Map<Socket, TcpRow | null>();
  #filter: PacketFilter | undefined;
  /** Resolves when all sockets that were added so far drop packets. */
  #added: Promise<unknown> = Promise.resolve();

  /** The caller has checked `whyNoPacketLoss`. */
  add(socket: Socket): Promise<void> {
    const dropping = this.#drop(socket);
    this.#added = this.#added.then(() => dropping);
    return dropping;
  }

  /** Resolves when all added sockets drop packets. */
  async settle(): Promise<void> {
    await this.#added;
  }

  /** Null unless the socket drops packets. */
  findClient(socket: Socket): TcpRow | null {
    return this.#clients.get(socket) ?? null;
  }

  async #drop(socket: Socket): Promise<void> {
    if (this.#filter === undefined) setInterval(() => void this.refresh(), pollMs).unref();
    const filter = (this.#filter ??= loadPacketFilter());
    if (this.#clients.has(socket)) return;
    // First wait until the client has acknowledged all replies. Otherwise the kernel would retransmit them, and each
    // retransmission would restart the client's keepalive timer.
    await pollUntil(() => filter.isAcknowledged(socket), { pauseMs: 5, withinMs: delayedAckMs });
    if (socket.destroyed) return;
    filter.drop(socket);
    this.#clients.set(socket, null);
    socket.once('close', () => this.#clients.delete(socket));
  }

  async #readClients(): Promise<void> {
    if (this.#clients.size === 0) return;
    const filter = this.#filter!;
    const missing = await this.#update(filter, [...this.#clients.keys()]);
    if (missing.length === 0) return;

    // The kernel can omit a row while other rows change, so a client has to be missing twice.
    const stillMissing = await this.#update(filter, missing);
    for (const socket of stillMissing) {
      // Either the client has aborted, or its socket is in another network namespace. A keepalive probe tells which:
      // only an aborted connection answers with RST, which closes this socket.
      this.#release(filter, socket).setKeepAlive(true, 1000);
    }
  }

  /** Reads the socket table once, and closes the sockets whose clients have closed. Returns those whose clients it lacks. */
  async #update(filter: PacketFilter, sockets: readonly Socket[]): Promise<readonly Socket[]> {
    // A read can fail for lack of file descriptors. The next poll repeats it.
    const table = await readTcpRows().catch(() => null);
    if (table === null) return [];
    const rows = Map.groupBy(table, ({ localPort, remotePort }) => `${localPort} ${remotePort}`);
    const missing: Socket[] = [];
    for (const socket of sockets.filter(({ destroyed }) => !destroyed)) {
      const ends = rows.get(`${socket.remotePort} ${socket.localPort}`);
      const open = ends?.find(({ isEstablished }) => isEstablished);
      if (ends === undefined) missing.push(socket);
      else if (open === undefined) this.#release(filter, socket).destroy();
      else this.#clients.set(socket, open);
    }
    return missing;
  }

  #release(filter: PacketFilter, socket: Socket): Socket {
    filter.accept(socket);
    this.#clients.delete(socket);
    return socket;
  }
}
