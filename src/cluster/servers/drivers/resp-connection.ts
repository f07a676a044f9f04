/**
 * A client for RESP, the protocol of Redis and of the built-in nodes. It never rejects and never reconnects, because its
 * caller has to know whether a command may have run. For example, `ask(['GET', 'x'], 500)` gives one of these:
 *
 *     reply                  the node has answered
 *     unreachable, late      the command was certainly not sent
 *     silent, lost           it may have run: no reply came in time, or the connection has ended
 */
import { createConnection, type Socket } from 'node:net';
import { RespReplyDecoder } from '../../../node/process/resp-reply.ts';
import type { RespValue } from '../../../node/process/resp-value.ts';
import { encodeCommand } from '../../../node/process/resp-writer.ts';
import { markAsOwn } from '../../../wire/resp/own-mark.ts';
import { writePieces } from './long-text.ts';
import { type Unanswered, connectionEndings } from './unanswered.ts';

export type RespExchange = { readonly type: 'reply'; readonly value: RespValue } | Unanswered;

/** Commands are answered in order. */
export interface RespConnection {
  /**
   * Never rejects. If no answer comes in `withinMs`, the connection ends with RST, so that a late answer reaches no
   * client. `prefaces`: commands that are sent just before this one, such as RL.SESSION. They must be answered without
   * an error.
   */
  ask(
    args: readonly string[],
    withinMs: number,
    prefaces?: readonly (readonly string[])[],
  ): Promise<RespExchange>;
  /** Like `ask` without a time limit, for a command that is RESP already. No other may be asked until it has its answer. */
  askInPieces(pieces: Iterable<string>): Promise<RespExchange>;
  /** Ends the connection. Commands that still wait for an answer end as `lost`. */
  close(): void;
}

/** A command that waits for its reply. */
interface PendingCommand {
  /** The number of answers that come before the answer to the command itself. */
  prefaces: number;
  readonly settle: (exchange: RespExchange) => void;
  readonly timer?: NodeJS.Timeout;
}

/**
 * `address`: such as `127.0.0.1:41001`. Connects at once. Commands that come earlier are sent when the connection is
 * open.
 */
export function openResp(address: string, password: string, asApp = false): RespConnection {
  const split = address.lastIndexOf(':');
  const port = Number(address.slice(split + 1));
  const socket = createConnection({ host: address.slice(0, split), port, noDelay: true });
  return speakResp(socket, { password, asApp });
}

/** How to talk to a server. Real servers may have binary values, and may need TLS. */
interface RespWire {
  /** `AUTH` leaves in one packet with the first command, so it costs no round trip. */
  readonly password?: string;
  /** The TLS stream on top of the socket, if there is one. */
  readonly stream?: Socket;
  /** Arguments and bulks have one character for each byte. */
  readonly isBinary?: boolean;
  /** Poses as a user's program. Traps, the faults that wait for a commit, ignore replab's own connections. */
  readonly asApp?: boolean;
}

/** `socket` must still be connecting. */
export function speakResp(
  socket: Socket,
  { password, stream = socket, isBinary = false, asApp = false }: RespWire = {},
): RespConnection {
  const encoding = isBinary ? 'latin1' : 'utf8';
  const decoder = new RespReplyDecoder(encoding);
  const pending: PendingCommand[] = [];
  let connected = false;
  let isFirst = true;
  let awaitsLogin = password !== undefined;
  let ended: string | null = null;

  const end = (how: 'silent' | 'lost', detail: string): void => {
    ended ??= detail;
    destroy(socket);
    if (stream !== socket) stream.destroy();
    for (const [i, { settle, timer }] of pending.splice(0).entries()) {
      clearTimeout(timer);
      if (!connected) settle({ type: 'unreachable', detail });
      else settle(how === 'silent' && i === 0 ? { type: 'silent' } : { type: 'lost', detail });
    }
  };

  socket.once('connect', () => (connected = true));
  onEnded(socket, stream, (detail) => end('lost', detail));

  stream.on('data', (chunk: Buffer) => {
    decoder.push(chunk);
    for (let next = decoder.next(); next !== null; next = decoder.next()) {
      if (next.type === 'fault') return end('lost', `an answer that is no RESP: ${next.detail}`);
      if (awaitsLogin) {
        awaitsLogin = false;
        if (next.value.kind !== 'error') continue;
        // Without a login no command has run. So the error, such as `REFUSED overloaded`, is the reply to each.
        for (const { settle, timer } of pending.splice(0)) {
          clearTimeout(timer);
          settle({ type: 'reply', value: next.value });
        }
        return end('lost', next.value.text);
      }
      const [oldest] = pending;
      if (oldest === undefined) return end('lost', 'an answer to nothing');
      if (oldest.prefaces > 0) {
        if (next.value.kind === 'error') return end('lost', `it does not know who asks: ${next.value.text}`);
        oldest.prefaces -= 1;
        continue;
      }
      pending.shift();
      clearTimeout(oldest.timer);
      oldest.settle({ type: 'reply', value: next.value });
    }
  });

  return {
    ask: (args, withinMs, prefaces = []) =>
      new Promise((resolve) => {
        if (withinMs <= 0) return resolve({ type: 'late' });
        if (ended !== null) return resolve({ type: 'unreachable', detail: ended });
        // Whichever timer fires, the node is silent about the oldest open command.
        const timer = setTimeout(() => end('silent', connectionEndings.lateReply), withinMs);
        pending.push({ prefaces: prefaces.length, settle: resolve, timer });

        const commands = isFirst
          ? beginConnection([...prefaces, args], password, asApp)
          : [...prefaces, args];
        isFirst = false;
        stream.write(commands.map((words) => encodeCommand(words, encoding)).join(''), encoding);
      }),
    askInPieces: (pieces) =>
      new Promise((resolve) => {
        if (ended !== null) return resolve({ type: 'unreachable', detail: ended });
        pending.push({ prefaces: 0, settle: resolve });
        void writePieces(stream, pieces);
      }),
    close: () => end('lost', connectionEndings.byRespClient),
  };
}

/** Calls `end` with the reason, perhaps more than once. `stream` is the socket itself, or the TLS stream on top of it. */
function onEnded(socket: Socket, stream: Socket, end: (detail: string) => void): void {
  // The error for a name with several addresses has only a code.
  const fail = (error: NodeJS.ErrnoException): void => end(error.message || String(error.code));
  socket.on('error', fail);
  if (stream !== socket) stream.on('error', fail);
  stream.once('close', () => {
    // A TLS stream may close before the listeners above get the error.
    const error = socket.errored ?? stream.errored;
    if (error === null) end(connectionEndings.byNode);
    else fail(error);
  });
}

/**
 * Puts `AUTH` before the first commands of a connection. The letter case of the very first, as in `aUtH`, tells the proxy
 * that the connection is replab's own.
 */
function beginConnection(
  commands: readonly (readonly string[])[],
  password: string | undefined,
  asApp: boolean,
): readonly (readonly string[])[] {
  const all = password === undefined ? commands : [['AUTH', password], ...commands];
  const [first] = all;
  return asApp ? all : all.with(0, first!.with(0, markAsOwn(first![0]!)));
}

function destroy(socket: Socket): void {
  if (socket.destroyed) return;
  // `resetAndDestroy` would wait for the connection, and first send the commands that have just ended as not sent.
  if (socket.connecting) socket.destroy();
  else socket.resetAndDestroy();
}
