/**
 * Accepts the connections from other nodes, and puts their messages into the inbox. It never writes to them.
 *
 * The first frame must be a *hello*, which names the peer and its *lane* (`ctl`, `log` or `bulk`). Until then the connection
 * is a *stranger*. One connection is kept for each peer and lane: if n2 dials `log` again, the hello with the higher (disk,
 * boot, dial) wins, and the other connection is closed. An invalid frame or hello also closes its connection, and is counted.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';
import type { Counters, DropReason } from './counters.ts';
import { FrameDecoder, type Decoded } from './frame-codec.ts';
import { checkHello, compareIncarnations, type Hello, type HelloExpectation } from './hello.ts';
import type { Inbox } from './inbox.ts';
import { listenAt } from './local-port.ts';
import type { MessageRecorder } from './recording/message-recorder.ts';

export interface ReceiverOptions extends HelloExpectation {
  readonly inbox: Inbox;
  readonly counters: Counters;
  readonly recorder?: MessageRecorder | undefined;
  /** A message for that shard has arrived in the inbox. */
  onMessage(shard: number): void;
}

type DecodedMessage = Extract<Decoded, { type: 'message' }>;

/** An accepted connection. `hello` is null until its first frame has arrived. */
interface Accepted {
  readonly socket: Socket;
  readonly decoder: FrameDecoder;
  hello: Hello | null;
}

/** The memory for a connection before its hello, which has a few hundred bytes. */
const maxBytesBeforeHello = 64 * 1024;
/** Limits the number of strangers. They have no timeout, because a fault that holds a link can delay a hello for any time. */
const strangersPerMember = 8;

export class Receiver {
  #options: ReceiverOptions;
  readonly #server: Server;
  readonly #strangers = new Set<Accepted>();
  readonly #identified = new Map<string, Accepted>();

  constructor(options: ReceiverOptions) {
    this.#options = options;
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  }

  /** Returns the port on 127.0.0.1. */
  async listen(): Promise<number> {
    return listenLocally(this.#server);
  }

  acceptFrom(members: ReceiverOptions['members']): void {
    this.#options = { ...this.#options, members };
  }

  close(): void {
    this.#server.close();
    for (const { socket } of [...this.#strangers, ...this.#identified.values()]) socket.destroy();
  }

  #accept(socket: Socket): void {
    const accepted: Accepted = { socket, decoder: new FrameDecoder(), hello: null };
    this.#strangers.add(accepted);
    if (this.#strangers.size > strangersPerMember * this.#options.members.length) {
      const [oldest] = this.#strangers;
      this.#drop(oldest!, 'too-many-strangers');
    }
    socket.on('data', (chunk: Buffer) => this.#onData(accepted, chunk));
    // 'close' follows.
    socket.on('error', () => undefined);
    socket.on('close', () => this.#remove(accepted));
  }

  #onData(accepted: Accepted, chunk: Buffer): void {
    const { decoder, socket } = accepted;
    decoder.push(chunk);
    while (!socket.destroyed) {
      const decoded = decoder.next();
      if (decoded === null) {
        if (accepted.hello === null && decoder.heldBytes > maxBytesBeforeHello)
          this.#drop(accepted, 'hello-missing');
        return;
      }
      if (decoded.type === 'fault') this.#drop(accepted, decoded.kind);
      else if (accepted.hello === null) this.#acceptHello(accepted, decoded.message);
      else if (decoded.message.class === 'hello') this.#drop(accepted, 'hello-repeated');
      else this.#deliver(accepted, accepted.hello, decoded);
    }
  }

  #acceptHello(accepted: Accepted, message: Message): void {
    const hello = checkHello(message, this.#options);
    if (typeof hello === 'string') {
      this.#drop(accepted, hello);
      return;
    }

    const key = connectionKey(hello.from, hello.lane);
    const current = this.#identified.get(key);
    const isOlder = current !== undefined && compareHellos(hello, current.hello!) <= 0;
    if (isOlder || this.#options.inbox.isStale(hello.from, hello)) {
      this.#drop(accepted, 'hello-stale');
      return;
    }

    this.#options.inbox.recordIncarnation(hello.from, hello);
    if (current !== undefined) this.#drop(current, 'replaced');
    accepted.hello = hello;
    this.#strangers.delete(accepted);
    this.#identified.set(key, accepted);
  }

  #deliver(accepted: Accepted, hello: Hello, { message, shard, bytes, sentUs }: DecodedMessage): void {
    const { inbox, counters, onMessage } = this.#options;
    const { from, lane, disk, boot } = hello;
    const { socket } = accepted;
    if (shard < 0 || shard >= inbox.shards) {
      this.#drop(accepted, 'shard-unknown');
      return;
    }
    if (inbox.isStale(from, { disk, boot })) {
      counters.count('stale-message');
      this.#drop(accepted, 'hello-stale');
      return;
    }

    if (sentUs !== undefined) this.#options.recorder?.noteArrived(from, message.class, sentUs);
    const received = { message, shard, bytes, disk, boot };
    if (!inbox.push(from, lane, received, () => socket.resume())) socket.pause();
    onMessage(shard);
  }

  #drop(accepted: Accepted, reason: DropReason): void {
    this.#options.counters.count(reason);
    this.#remove(accepted);
    accepted.socket.destroy();
  }

  #remove(accepted: Accepted): void {
    this.#strangers.delete(accepted);
    if (accepted.hello === null) return;
    const key = connectionKey(accepted.hello.from, accepted.hello.lane);
    if (this.#identified.get(key) === accepted) this.#identified.delete(key);
  }
}

function connectionKey(from: NodeId, lane: Lane): string {
  return `${from} ${lane}`;
}

function compareHellos(a: Hello, b: Hello): number {
  return compareIncarnations(a, b) || a.dial - b.dial;
}

/** Listens on 127.0.0.1, at a port that the kernel chooses, and returns that port. */
export async function listenLocally(server: Server): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  server.once('error', reject);
  listenAt(server, 0).once('listening', () => {
    server.off('error', reject);
    const address = server.address();
    if (address === null || typeof address === 'string') reject(new Error('no TCP address'));
    else resolve(address.port);
  });
  return promise;
}
