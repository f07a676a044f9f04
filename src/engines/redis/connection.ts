import { createConnection, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { RespValue } from '../../node/process/resp-value.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { buildTlsOptions } from '../../cluster/servers/drivers/tls-options.ts';
import {
  speakResp,
  type RespConnection,
  type RespExchange,
} from '../../cluster/servers/drivers/resp-connection.ts';
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';
import { connectionEndings } from '../../cluster/servers/drivers/unanswered.ts';

/** Callers have their own deadlines, and close the connection then. */
const foreverMs = 2 ** 31 - 1;

export type RedisCommand = readonly string[];

/** An error reply, in the words of the server. */
export class RedisError extends Error {}

/** A connection to a Redis server. Its strings have one character for each byte, because Redis keeps any bytes. */
export class RedisConnection {
  readonly #stream: Socket;
  readonly #resp: RespConnection;

  private constructor({ host, port, tls, asApp = false }: Endpoint) {
    const socket = createConnection({ host, port, noDelay: true });
    this.#stream = tls === undefined ? socket : connectTls({ socket, ...buildTlsOptions(tls) });
    this.#resp = speakResp(socket, { stream: this.#stream, isBinary: true, asApp });
  }

  /** Connects and logs in. */
  static async open(endpoint: Endpoint, signal: AbortSignal): Promise<RedisConnection> {
    signal.throwIfAborted();
    const connection = new RedisConnection(endpoint);
    await finishOpening(connection, signal, () => connection.call(...listLogin(endpoint)));
    return connection;
  }

  /** Sends the commands in one piece, so that Redis runs them in a row. Rejects only if the connection breaks. */
  async send(...commands: readonly RedisCommand[]): Promise<readonly RespValue[]> {
    this.#stream.cork();
    const asked = commands.map((command) => this.#resp.ask(command, foreverMs));
    this.#stream.uncork();
    return (await Promise.all(asked)).map(requireAnswer);
  }

  /** Like `send`, for one command that is RESP already, and too long for the memory. */
  async sendPieces(pieces: Iterable<string>): Promise<RespValue> {
    return requireAnswer(await this.#resp.askInPieces(pieces));
  }

  /** Like `send`, but returns the last reply, and throws a RedisError if any reply is an error. */
  async call(...commands: readonly RedisCommand[]): Promise<RespValue> {
    return (await this.send(...commands)).map(requireReply).at(-1)!;
  }

  /** Runs the commands at one moment, and returns their replies. */
  async transact(commands: readonly RedisCommand[]): Promise<readonly RespValue[]> {
    return listItems(await this.call(['MULTI'], ...commands, ['EXEC']));
  }

  isOpen(): boolean {
    return !this.#stream.destroyed;
  }

  close(): void {
    this.#resp.close();
  }
}

/** A connection that opens when it is needed, also after it has broken. */
export class RedisLine {
  readonly #endpoint: Endpoint;
  #opening: { readonly connection: Promise<RedisConnection>; readonly abort: AbortController } | null = null;
  #open: RedisConnection | null = null;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  async connect(): Promise<RedisConnection> {
    if (this.#open?.isOpen() === true) return this.#open;
    if (this.#opening === null) {
      const abort = new AbortController();
      const connection = RedisConnection.open(this.#endpoint, abort.signal)
        .then((open) => (this.#open = open))
        .finally(() => (this.#opening = null));
      this.#opening = { connection, abort };
    }
    return await this.#opening.connection;
  }

  async call(...commands: readonly RedisCommand[]): Promise<RespValue> {
    return await (await this.connect()).call(...commands);
  }

  close(): void {
    this.#opening?.abort.abort();
    this.#open?.close();
  }
}

function listLogin({ user, password, database }: Endpoint): readonly RedisCommand[] {
  // Servers before version 6 know only the form without a user.
  const name = user === null || user === 'default' ? [] : [user];
  const login =
    password === null && name.length === 0 ? [] : [['AUTH', ...name, password ?? ''].map(toRedisBytes)];
  // As in redis-cli, the first database needs no right to SELECT.
  const commands = [...login, ...(database === null || database === '0' ? [] : [['SELECT', database]])];
  return commands.length === 0 ? [['PING']] : commands;
}

function requireAnswer(answer: RespExchange): RespValue {
  if (answer.type === 'reply') return answer.value;
  throw new Error('detail' in answer ? answer.detail : connectionEndings.lateReply);
}

export function requireReply(reply: RespValue): RespValue {
  if (reply.kind === 'error') throw new RedisError(reply.text);
  return reply;
}

export function listItems(reply: RespValue): readonly RespValue[] {
  return reply.kind === 'array' ? reply.items : [];
}

/** The bytes of a string or the digits of an integer; null for every other reply. */
export function readScalar(reply: RespValue | undefined): string | null {
  if (reply?.kind === 'integer') return reply.value;
  return reply?.kind === 'bulk' || reply?.kind === 'simple' ? reply.text : null;
}

export function toRedisBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}
