import { timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, renameSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import * as v from 'valibot';
import { ReplabError, toReplabError } from './errors/errors.ts';
import { createLineReader, encodeLine } from './framing.ts';
import type { ControlReply, Method, Methods } from './message.ts';
import { isParamsOf } from './params.ts';
import { jsonInteger } from './json-schemas.ts';
import { within } from '../os/poll.ts';

/** The second argument of a handler. */
export interface MethodCall<M extends Method> {
  item(item: Methods[M]['item']): void;
  /** True while the client has not read everything. A handler that sends only the newest state can then wait. */
  lagging(): boolean;
  /** Aborts when the connection closes or the server closes, so that no client waits for the answer. */
  readonly signal: AbortSignal;
}

/** The implementation of each method. If a handler throws, the client gets the error. */
export type Handlers = {
  readonly [M in Method]: (
    params: Methods[M]['params'],
    call: MethodCall<M>,
  ) => Promise<Methods[M]['result']>;
};

export interface ControlServerOptions {
  readonly socketPath: string;
  readonly token: string;
  readonly handlers: Handlers;
}

export interface ControlServer {
  /**
   * Accepts no more requests, aborts the open ones, answers them all, and then closes every connection. It does not
   * remove the socket's file: only the holder of the directory's lock may do that.
   */
  close(): Promise<void>;
}

/** A client with more unread bytes than this is disconnected, to limit the supervisor's memory. */
const maxUnreadBytes = 16 * 1024 * 1024;
/** How long `close` waits for handlers to finish and clients to read. */
const closeMs = 1000;

/**
 * Serves the control socket. It replaces a file at the socket's path, which a dead server has left: the caller holds
 * the directory's lock. An invalid message or a wrong token gets one error, and closes only its own connection.
 */
export async function serveControl(options: ControlServerOptions): Promise<ControlServer> {
  const connections = new Set<Connection>();
  const server = createServer((socket) => {
    const connection = new Connection(socket, options);
    connections.add(connection);
    socket.once('close', () => connections.delete(connection));
  });

  // The socket is bound under a temporary name. So it appears only with its permissions set. Also, Node.js removes the bound
  // path when the server closes, and by then the real path may belong to a new cluster of the same name.
  const bound = `${options.socketPath}~`;
  rmSync(bound, { force: true });
  await once(server.listen(bound), 'listening');
  chmodSync(bound, 0o600);
  renameSync(bound, options.socketPath);
  return {
    async close() {
      server.close();
      await within(Promise.all([...connections].map((connection) => connection.finish())), closeMs);
      for (const connection of connections) connection.destroy();
    },
  };
}

class Connection {
  readonly #socket: Socket;
  readonly #options: ControlServerOptions;
  readonly #open = new Map<Promise<void>, AbortController>();
  #closing = false;

  constructor(socket: Socket, options: ControlServerOptions) {
    this.#socket = socket;
    this.#options = options;
    const read = createLineReader({
      onValue: (value) => this.#receive(value),
      onGarbage: (detail) => this.#reject(null, new ReplabError('bad-message', { detail })),
    });
    socket.on('data', read);
    // `close` follows, and aborts the requests of the client.
    socket.on('error', () => {});
    socket.once('close', () => this.#abort());
  }

  async finish(): Promise<void> {
    this.#closing = true;
    this.#abort();
    await Promise.all(this.#open.keys());
    await new Promise<void>((resolve) => this.#socket.end(resolve));
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #abort(): void {
    for (const controller of this.#open.values()) controller.abort();
  }

  #receive(request: unknown): void {
    if (this.#closing) return;
    if (!v.is(looseRequest, request))
      return this.#reject(null, new ReplabError('bad-message', { detail: 'It is not a request' }));
    if (!sameToken(request.token, this.#options.token))
      return this.#reject(request.id, new ReplabError('wrong-token'));
    if (!Object.hasOwn(this.#options.handlers, request.method)) {
      return this.#reject(
        request.id,
        new ReplabError('bad-message', { detail: `It does not know the method ${request.method}` }),
      );
    }
    const method = request.method as Method;
    if (!isParamsOf(method, request.params)) {
      return this.#reject(
        request.id,
        new ReplabError('bad-message', { detail: `The parameters of ${method} are not valid` }),
      );
    }
    const controller = new AbortController();
    const done = this.#callHandler(request.id, method, request.params, controller.signal);
    this.#open.set(done, controller);
    void done.finally(() => this.#open.delete(done));
  }

  /** Never rejects. */
  async #callHandler(id: number, method: Method, params: object, signal: AbortSignal): Promise<void> {
    const handler = this.#options.handlers[method] as (
      params: object,
      call: MethodCall<Method>,
    ) => Promise<unknown>;
    try {
      const result = await handler(params, {
        signal,
        item: (item: unknown) => this.#send({ id, item }),
        lagging: () => this.#socket.writableNeedDrain,
      });
      this.#send({ id, result });
    } catch (error) {
      const failure = toReplabError(error);
      // Of a bug, the client gets only the source line, so the supervisor's log gets the whole stack.
      if (failure.code === 'internal' && !signal.aborted) console.error(error);
      this.#send(errorReply(id, failure));
    }
  }

  #reject(id: number | null, error: ReplabError): void {
    this.#closing = true;
    this.#send(errorReply(id, error));
    this.#socket.destroySoon();
  }

  #send(reply: ControlReply): void {
    if (!this.#socket.writable) return;
    this.#socket.write(encodeLine(reply));
    if (this.#socket.writableLength > maxUnreadBytes) this.#socket.destroy();
  }
}

/** A request whose method may be unknown, and whose parameters are not checked yet. */
const looseRequest = v.object({
  id: jsonInteger,
  token: v.string(),
  method: v.string(),
  params: v.object({}),
});

function sameToken(given: string, expected: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}

function errorReply(id: number | null, error: ReplabError): ControlReply {
  return { id, error: { code: error.code, facts: error.facts } };
}
