import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tryOr } from '../../lib/try-or.ts';
import { listenAt } from '../../node/process/local-port.ts';
import { resetSocket, socketOptions } from './socket.ts';

const host = '127.0.0.1';
/** The time between two tries to listen again. Descriptors may have run out, or a program has bound the port by its number. */
const retryMs = 200;

/**
 * A listener that can refuse connections for a while, as a server that is down does, without losing its port.
 *
 * To refuse, it has to stop listening, and the kernel could then give the port to another program. So it keeps an idle
 * connection to itself, the anchor: a port that a socket still uses goes to no `listen(0)` and no outgoing connection.
 */
export class KeptPort {
  readonly #accept: (socket: Socket) => void;
  readonly #anchor: Socket[] = [];
  #server: Server | null = null;
  /** Null before `open` has finished, and after `close`. */
  #port: number | null = null;
  #refuses = false;

  /** `accept` gets paused sockets. */
  constructor(accept: (socket: Socket) => void) {
    this.#accept = accept;
  }

  /** Binds `wanted`, or with 0 any port, and returns the port. Only with `mayRefuse` does it open an anchor. */
  async open(wanted: number, mayRefuse: boolean): Promise<number> {
    const server = this.#listen(wanted);
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    if (mayRefuse) await this.#connectAnchor(server, port);
    else server.on('connection', this.#accept);
    this.#port = port;
    this.#update();
    return port;
  }

  /** Takes effect before the thread handles its next event. Open connections stay. */
  setRefusing(refuses: boolean): void {
    this.#refuses = refuses;
    this.#update();
  }

  /** Frees the port. The caller ends the connections that it has accepted. */
  close(): void {
    this.#port = null;
    this.#stopListening();
    for (const end of this.#anchor.splice(0)) resetSocket(end);
  }

  #connectAnchor(server: Server, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const dialler = connect({ host, port }).on('error', reject);
      this.#anchor.push(dialler);
      server.on('connection', (socket) => {
        if (this.#anchor.length > 1 || socket.remotePort !== dialler.localPort) return this.#accept(socket);
        this.#anchor.push(socket.on('error', reject));
        resolve();
      });
    });
  }

  #update(): void {
    if (this.#port === null) return;
    if (this.#refuses) return this.#stopListening();
    if (this.#server !== null) return;
    const retry = (): void => void setTimeout(() => this.#update(), retryMs).unref();
    const port = this.#port;
    // Another process may have the port for now. Either `bind` reports that at once, or `listen` in an event.
    const server = tryOr(() => this.#listen(port), null);
    if (server === null) return retry();
    server.on('connection', this.#accept).on('error', (error: NodeJS.ErrnoException) => {
      // A failure to accept ends the proxy, and the host reports that.
      if (error.syscall !== 'listen') throw error;
      if (this.#server === server) this.#server = null;
      retry();
    });
  }

  #listen(port: number): Server {
    this.#server = listenAt(createServer({ ...socketOptions, pauseOnConnect: true }), port);
    return this.#server;
  }

  #stopListening(): void {
    this.#server?.close();
    this.#server = null;
  }
}
