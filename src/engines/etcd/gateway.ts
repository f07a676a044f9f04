/**
 * replab's client for etcd. It posts JSON to etcd's HTTP gateway, as in `call('kv/range', { key })`, and never retries on
 * another connection, so that the caller can tell "not sent" from "lost". It uses only calls that 3.4, 3.5 and 3.6 document.
 */
import { request, type IncomingMessage } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { once } from 'node:events';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { buildTlsOptions } from '../../cluster/servers/drivers/tls-options.ts';
import { firstAuthRevision, nameSecretHost, signRootToken } from './login.ts';
import { nameTermBranch } from '../../replication/single-leader/servers/lineage.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import { useAndClose } from '../../cluster/servers/drivers/closing.ts';
import { OneSocketAgent } from '../../cluster/servers/drivers/one-socket-agent.ts';
import { connectionEndings } from '../../cluster/servers/drivers/unanswered.ts';

/** The gateway writes 64-bit numbers as text, and leaves out each field that has its default value. */
export interface EtcdReply {
  readonly header: {
    readonly cluster_id: string;
    readonly member_id: string;
    readonly revision?: string;
    readonly raft_term?: string;
  };
}

/** An error response of the server. */
export class EtcdError extends Error {}

/** etcd grants rights by ranges of keys, and refuses a request that reaches beyond them. */
export function isEtcdDenial(error: unknown): error is EtcdError {
  return error instanceof EtcdError && error.message.includes('permission denied');
}

/** The token has expired, a user or a role has changed since the login, or the last login has failed. */
const staleLogin =
  /invalid auth token|revision of auth store is old|revision in header is old|user name is empty/;
/** A script that sets up users changes them several times in a row. */
const maxLogins = 5;

/** One connection to the JSON gateway of an etcd server. It takes one call at a time, and never connects again. */
export class EtcdGateway {
  readonly #endpoint: Endpoint;
  readonly #socket: Socket;
  readonly #agent: OneSocketAgent;
  /** Null unless replab has started the server. Such an endpoint has a password, but no user: replab signs its own token. */
  readonly #tokenKey: string | null;
  #token: string | null = null;

  private constructor(endpoint: Endpoint, socket: Socket, tcp: Socket) {
    this.#endpoint = endpoint;
    this.#socket = tcp;
    this.#agent = new OneSocketAgent(socket);
    this.#tokenKey = endpoint.user === null ? endpoint.password : null;
    if (this.#tokenKey !== null) this.#token = signRootToken(this.#tokenKey, firstAuthRevision);
  }

  static async open(endpoint: Endpoint, signal: AbortSignal): Promise<EtcdGateway> {
    signal.throwIfAborted();
    const { host, port, tls } = endpoint;
    const tcp = connect({ host, port, noDelay: true }).on('error', () => {});
    const abort = (): void => void tcp.destroy(new Error(connectionEndings.lateLogin));
    signal.addEventListener('abort', abort);
    try {
      await once(tcp, 'connect');
      const socket = tls === undefined ? tcp : await startTls(tcp, tls);
      const gateway = new EtcdGateway(endpoint, socket, tcp);
      if (endpoint.user !== null) await gateway.#logIn();
      return gateway;
    } catch (error) {
      tcp.destroy();
      throw error;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  /** `failsFast`: during an election, the server refuses at once and does not wait. */
  async call<T = EtcdReply>(path: string, body: object = {}, failsFast = false): Promise<T> {
    for (let logins = 0; ; logins += 1) {
      try {
        return await this.#ask<T>(path, body, failsFast);
      } catch (error) {
        const isStale = error instanceof EtcdError && staleLogin.test(error.message);
        if (!isStale || logins === maxLogins) throw error;
        if (this.#tokenKey !== null) await this.#signAgain(this.#tokenKey);
        else if (this.#endpoint.user !== null) await this.#logIn();
        else throw error;
      }
    }
  }

  /** The messages of a response that never ends. The connection is of no use afterwards. */
  async *stream<T>(path: string, body: object): AsyncGenerator<T> {
    const response = await this.#post(`/v3/${path}`, body, false);
    if (response.statusCode !== 200) throw readFailure(await text(response));
    try {
      let rest = '';
      for await (const chunk of response.setEncoding('utf8')) {
        const lines = `${rest}${chunk as string}`.split('\n');
        rest = lines.pop()!;
        for (const line of lines) {
          const { result } = JSON.parse(line) as { readonly result?: T };
          if (result === undefined) throw readFailure(line);
          yield result;
        }
      }
      throw new Error(connectionEndings.byServer);
    } finally {
      this.close();
    }
  }

  isOpen(): boolean {
    return this.#socket.writable;
  }

  close(): void {
    if (this.#socket.writable) this.#socket.resetAndDestroy();
    else this.#socket.destroy();
  }

  async #logIn(): Promise<void> {
    const { user: name, password } = this.#endpoint;
    this.#token = null;
    try {
      this.#token = (
        await this.#ask<{ token: string }>('auth/authenticate', { name, password }, false)
      ).token;
    } catch (error) {
      // etcd's own client also goes on without a login then.
      if (!(error instanceof EtcdError && error.message.includes('authentication is not enabled')))
        throw error;
    }
  }

  /** Only the metrics tell the auth revision without a majority. */
  async #signAgain(key: string): Promise<void> {
    const metrics = await text(await this.#post('/metrics', {}, false));
    this.#token = signRootToken(key, Number(/^etcd_debugging_auth_revision (.+)/m.exec(metrics)?.[1]));
  }

  async #ask<T>(path: string, body: object, failsFast: boolean): Promise<T> {
    const response = await this.#post(`/v3/${path}`, body, failsFast);
    const answer = await text(response);
    if (response.statusCode === 404 && !answer.startsWith('{'))
      throw new EtcdError(
        `${readFailure(answer).message}. replab needs the JSON gateway of etcd 3.4 or newer, on the port for clients: set \`enable-grpc-gateway: true\` in its configuration`,
      );
    if (response.statusCode !== 200) throw readFailure(answer);
    return JSON.parse(answer) as T;
  }

  #post(path: string, body: object, failsFast: boolean): Promise<IncomingMessage> {
    if (!this.isOpen()) return Promise.reject(new Error(connectionEndings.earlier));
    const { host, port, tls } = this.#endpoint;
    const name = this.#tokenKey === null ? (tls?.name ?? host) : nameSecretHost(this.#tokenKey);
    const headers = {
      host: `${isIP(name) === 6 ? `[${name}]` : name}:${port}`,
      ...(this.#token === null ? {} : { authorization: this.#token }),
      ...(failsFast ? { 'grpc-metadata-hasleader': 'true' } : {}),
    };
    return new Promise((resolve, reject) => {
      request({ agent: this.#agent, method: 'POST', path, headers }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  }
}

async function startTls(tcp: Socket, tls: NonNullable<Endpoint['tls']>): Promise<Socket> {
  const socket = connectTls({ socket: tcp, ...buildTlsOptions(tls) }).on('error', () => {});
  await once(socket, 'secureConnect');
  return socket;
}

function readFailure(answer: string): EtcdError {
  const message = /"message":\s*("(?:[^"\\]|\\.)*")/.exec(answer)?.[1];
  return new EtcdError(message === undefined ? answer.trim().slice(0, 200) : (JSON.parse(message) as string));
}

/** Lends a connection of its own, which ends when `signal` aborts. */
export async function withEtcdGateway<T>(
  endpoint: Endpoint,
  signal: AbortSignal,
  use: (gateway: EtcdGateway) => Promise<T>,
): Promise<T> {
  return await useAndClose(await EtcdGateway.open(endpoint, signal), signal, use);
}

export interface EtcdStatus extends EtcdReply {
  /** The id of the member that this server regards as the leader. */
  readonly leader?: string;
  /** They include the alarms of the cluster, such as `memberID:1 alarm:NOSPACE`. */
  readonly errors?: readonly string[];
}

/**
 * The position of a reply, `term/revision`. Each reply names its revision, so the position is exact. The Raft index is only
 * in the status, and also counts entries that may be truncated. Revisions count committed changes, so all terms form one
 * history, and no node is ever forked. The term is that of the last applied entry: an isolated candidate's term does not show.
 */
export function readEtcdPoint({ header }: EtcdReply): LogPoint {
  const branch = nameTermBranch(header.cluster_id, Number(header.raft_term ?? 0));
  return { branch, offset: Number(header.revision ?? 0) };
}
