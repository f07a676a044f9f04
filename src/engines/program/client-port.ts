/**
 * The TCP port at which replab's clients reach one user's program, through the proxy. It runs in the supervisor. A client sends
 * the cluster's password in a line, and then JSON lines such as `{"id":1,"body":{"type":"read","key":"x"}}`. The port writes the
 * body to the program, and returns the program's reply with the same `id`. A line with `isLook` gets the values that replab
 * knows, and the program sees nothing.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { formatJson, isJsonObject, tryExactJson } from '../../lib/exact-json.ts';
import type { Body } from '../../model/message-body.ts';
import { listenLocally } from '../../node/process/receiver.ts';
import type { ClientLine, PortAnswer } from './client-wire.ts';
import type { ProgramClient, ProgramClients } from './clients.ts';
import type { KnownState } from './known-state.ts';
import { readLines } from './lines.ts';
import { describeTooDeep, programLimits } from './protocol.ts';

interface ServedNode {
  readonly password: string;
  readonly clients: ProgramClients;
  readonly known: KnownState;
  /** Null if `work` has thrown. */
  guard<T>(work: () => T): T | null;
  /** Writes a request to the program. */
  send(client: string, body: Body): void;
}

interface Waiting {
  close(): void;
  answer(answer: PortAnswer): void;
}

export class ProgramPort {
  readonly #node: ServedNode;
  readonly #server: Server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #connections = new Map<Socket, Set<Waiting>>();

  constructor(node: ServedNode) {
    this.#node = node;
  }

  /** The number of requests that wait for the program. */
  get pending(): number {
    return [...this.#connections.values()].reduce((sum, { size }) => sum + size, 0);
  }

  listen(): Promise<number> {
    return listenLocally(this.#server);
  }

  /** With a `mistake`, the clients that wait learn why the program has ended. */
  close(mistake: string | null): void {
    this.#server.close();
    for (const [socket, waiting] of this.#connections) {
      if (mistake !== null) for (const { answer } of waiting) answer({ mistake });
      socket.destroySoon();
    }
  }

  #accept(socket: Socket): void {
    const { password, clients, known, guard, send } = this.#node;
    const waiting = new Set<Waiting>();
    let anonymous: ProgramClient | undefined;
    this.#connections.set(socket, waiting);
    // 'close' follows each error.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#connections.delete(socket);
      for (const { close } of waiting) close();
    });
    const onLine = (line: string): void => {
      const clientLine = tryExactJson(line);
      if (!isClientLine(clientLine)) return void socket.destroy();
      const write = (answer: PortAnswer): void =>
        void socket.write(`${formatJson({ id: clientLine.id, ...answer })}\n`);
      const tooDeep = describeTooDeep('it cannot take a request', line);
      if (tooDeep !== null) return write({ mistake: tooDeep });
      if ('isLook' in clientLine) return write({ known: known.listValues() });

      // `as` names a user. Without it, the connection is a client of its own.
      const client =
        clientLine.as === undefined
          ? (anonymous ??= clients.findClient())
          : clients.findClient(clientLine.as);
      const askedMs = performance.now();
      const answer = (reply: PortAnswer): void => {
        waiting.delete(request);
        if ('body' in reply) known.noteAnswer(clientLine.body, reply.body, askedMs);
        write(reply);
      };
      const { body, close } = clients.open({ client, body: clientLine.body, answer });
      const request = { close, answer };
      waiting.add(request);
      send(client.name, body);
    };
    let isAuthenticated = false;
    readLines(socket, programLimits.lineBytes, {
      onLine(line) {
        if (!isAuthenticated) {
          isAuthenticated = line === password;
          if (!isAuthenticated) socket.destroy();
        } else if (guard(() => onLine(line)) === null) socket.destroy();
      },
      onTooLong: () => socket.destroy(),
    });
  }
}

function isClientLine(value: unknown): value is ClientLine {
  if (!isJsonObject(value) || typeof value.id !== 'number') return false;
  const { isLook: isPoll, body, as = '' } = value;
  return isPoll === true || (isJsonObject(body) && typeof body.type === 'string' && typeof as === 'string');
}
