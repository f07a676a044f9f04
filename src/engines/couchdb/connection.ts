import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { useAndClose } from '../../cluster/servers/drivers/closing.ts';
import { OneSocketAgent } from '../../cluster/servers/drivers/one-socket-agent.ts';
import { connectionEndings } from '../../cluster/servers/drivers/unanswered.ts';
import { parseExactJson } from '../../lib/exact-json.ts';
import { tryOr } from '../../lib/try-or.ts';

type Method = 'GET' | 'PUT' | 'POST' | 'DELETE';

export interface CouchAnswer<T> {
  readonly status: number;
  readonly body: T;
}

interface ErrorBody {
  readonly error?: string;
  readonly reason?: unknown;
}

/** An answer of the server with a status of 300 or more. */
export class CouchError extends Error {
  readonly status: number;
  /** The server's short word for the cause, such as `missing` or `deleted`. */
  readonly reason: string;

  constructor(status: number, answer: string) {
    const body = tryOr(() => JSON.parse(answer) as ErrorBody, null);
    const { error = answer.trim().slice(0, 200), reason = '' } = body ?? {};
    const words = typeof reason === 'string' ? reason : JSON.stringify(reason);
    super([`${status} ${error}`.trim(), words.replace(/\.$/, '')].filter(Boolean).join(': '));
    this.status = status;
    this.reason = words;
  }
}

/** For `catch`: turns these answers of the server into null. */
export function nullOnStatus(...statuses: readonly number[]): (error: unknown) => null {
  return (error) => {
    if (error instanceof CouchError && statuses.includes(error.status)) return null;
    throw error;
  };
}

/** Builds the path of a request. Each inserted value stays one segment, or one value of the query. */
export function path(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return String.raw({ raw: parts }, ...values.map((value) => encodeURIComponent(value)));
}

/** One HTTP connection to a server. It takes one call at a time, and never connects again. */
export class CouchConnection {
  readonly #socket: Socket;
  readonly #agent: OneSocketAgent;
  readonly #headers: Readonly<Record<string, string>>;

  private constructor({ host, port, user, password }: Endpoint, socket: Socket) {
    this.#socket = socket;
    this.#agent = new OneSocketAgent(socket);
    this.#headers = {
      host: `${host}:${port}`,
      authorization: `Basic ${btoa(`${user}:${password}`)}`,
      accept: 'application/json',
      'content-type': 'application/json',
    };
  }

  static async open(endpoint: Endpoint, signal: AbortSignal): Promise<CouchConnection> {
    signal.throwIfAborted();
    const socket = connect({ host: endpoint.host, port: endpoint.port, noDelay: true }).on('error', () => {});
    const abort = (): void => void socket.destroy(new Error(connectionEndings.lateLogin));
    signal.addEventListener('abort', abort);
    await once(socket, 'connect').finally(() => signal.removeEventListener('abort', abort));
    return new CouchConnection(endpoint, socket);
  }

  async get<T>(target: string): Promise<T> {
    return (await this.send<T>('GET', target)).body;
  }

  /** Throws `CouchError` for a status of 300 or more. */
  async send<T>(method: Method, target: string, body?: unknown): Promise<CouchAnswer<T>> {
    if (!this.isOpen()) throw new Error(connectionEndings.earlier);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ agent: this.#agent, method, path: target, headers: this.#headers }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body));
    });
    const [status, answer] = [response.statusCode!, await text(response)];
    if (status >= 300) throw new CouchError(status, answer);
    // CouchDB keeps integers of any length, and a plain parse would round them.
    return { status, body: parseExactJson(answer) as T };
  }

  isOpen(): boolean {
    return this.#socket.writable;
  }

  close(): void {
    if (this.#socket.writable) this.#socket.resetAndDestroy();
    else this.#socket.destroy();
  }
}

/** Lends a connection of its own, which ends when `signal` aborts. */
export async function withCouchConnection<T>(
  endpoint: Endpoint,
  signal: AbortSignal,
  use: (connection: CouchConnection) => Promise<T>,
): Promise<T> {
  return await useAndClose(await CouchConnection.open(endpoint, signal), signal, use);
}
