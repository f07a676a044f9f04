/**
 * Relays one PostgreSQL connection through the proxy (the `host`), and finds its commits, so that a fault can hit one.
 *
 * Most messages pass as they arrive. While `host.wantsCommits`, one that can commit is *gathered* (buffered until it is
 * complete) and given to *steps*: a generator that talks to the server, and yields a condition whenever it must wait.
 * For the COMMIT after `BEGIN` and an INSERT, the steps ask the server in hidden queries what the transaction wrote, send
 * the COMMIT, and then release its reply. The host may drop the COMMIT or the reply. Later messages wait for the steps.
 *
 * On traffic that it cannot follow, the conversation *steps aside*: from then on, all bytes pass unread.
 * While no commits are wanted, no steps run. The session is still tracked: a program prepares statements before a trap is armed.
 */
import { assert } from '../../lib/assert.ts';
import type { Conversation, ConversationHost } from '../conversation.ts';
import { ByteBuffer } from '../buffers.ts';
import { PgExchange, type PgSteps } from './exchange.ts';
import { passPgExecute, passPgSync } from './extended.ts';
import { maxPgGathered, PgFrames } from './frames.ts';
import { passPgCall, passPgQuery } from './simple.ts';
import { notPgProtocol, readPgStartup } from './startup.ts';

/** The messages that can commit: Query, FunctionCall, Execute and Sync. */
const stepsByType: Readonly<Record<string, (exchange: PgExchange, message: Uint8Array) => PgSteps>> = {
  Q: passPgQuery,
  F: passPgCall,
  E: passPgExecute,
  S: passPgSync,
};

/**
 * How many bytes of a message that is not gathered are copied, to track the session's statements and portals. The types are
 * Query, Parse, Bind, Describe, Execute and Close. Otherwise such a message, like the data of a COPY, passes as it arrives.
 */
const keptByType: Readonly<Record<string, number>> = {
  Q: 65_536,
  P: 2 ** 20,
  B: 65_536,
  D: 128,
  E: 128,
  C: 128,
};
const clientTypes = 'PBDESQCHFdcfpX';
const maxSessionBytes = 64 * 2 ** 20;
/**
 * With more open requests, the client has to wait. That cannot deadlock: so many replies overflow the server's buffer,
 * and so they come even without a Flush.
 */
const maxOpenRequests = 20_000;
/** The proxy itself declines a request for TLS or GSS encryption, so that the client goes on in plain text. */
const noEncryption = Uint8Array.of('N'.charCodeAt(0));

export class PgConversation implements Conversation {
  readonly #host: ConversationHost;
  readonly #startup = new ByteBuffer();
  readonly #frames = new PgFrames();
  /** The session's state and the buffers to both sides. Null until the startup packet is complete. */
  #exchange: PgExchange | null = null;
  /** The waiting bytes of the client: those of `#chunk` from `#at`, and then `#later`. */
  #chunk: Uint8Array | null = null;
  #at = 0;
  readonly #later = new ByteBuffer();
  #isGathering = false;
  #steps: PgSteps | null = null;
  /** The condition that the steps yielded last. */
  #canResume: () => boolean = () => true;
  #isAside = false;

  constructor(host: ConversationHost) {
    this.#host = host;
  }

  get backlogBytes(): number {
    if (this.#isOver || this.#exchange === null) return 0;
    const { count, bytes, isCopying } = this.#exchange.session.requests;
    const waiting = this.#chunk === null ? 0 : this.#chunk.length - this.#at + this.#later.length;
    return waiting + (count > maxOpenRequests && !isCopying ? bytes : 0);
  }

  get isBusy(): boolean {
    return !this.#isOver && !this.#readsClient;
  }

  get unsentStart(): Uint8Array | undefined {
    return this.#exchange === null && !this.#isAside ? this.#startup.peek() : undefined;
  }

  fromClient(bytes: Uint8Array): void {
    if (this.#isAside) return this.#host.toServer(bytes);
    if (this.#isOver || bytes.length === 0) return;
    if (this.#exchange === null) return this.#start(bytes);
    if (this.#chunk === null) this.#chunk = bytes;
    else this.#later.add(bytes);
    this.#wake(this.#exchange);
  }

  fromServer(bytes: Uint8Array): void {
    const exchange = this.#exchange;
    if (exchange === null || this.#isAside) return this.#host.toClient(bytes);
    const { replies } = exchange;
    for (let at = 0; at < bytes.length && !exchange.isOver;) {
      at = replies.read(bytes, at);
      let obstacle = replies.isLost ? 'the proxy cannot match a reply of the server to a request' : null;
      if (this.#steps !== null) obstacle ??= this.#advance(exchange);
      if (obstacle !== null) return this.#stepAside(exchange, obstacle, bytes.subarray(at));
    }
    exchange.flush();
  }

  serverEnded(): void {
    if (this.#exchange === null || this.#isOver) return;
    this.#exchange.replies.end();
    this.#exchange.flush();
    this.#exchange.isOver = true;
  }

  get #isOver(): boolean {
    return this.#isAside || this.#exchange?.isOver === true;
  }

  /** While steps run, the client's next message waits. But one that has begun passes, and so do the rows of a COPY. */
  get #readsClient(): boolean {
    return this.#steps === null || !this.#frames.isBetween || this.#exchange!.session.requests.isCopying;
  }

  #start(bytes: Uint8Array): void {
    this.#startup.add(bytes);
    let packet = readPgStartup(this.#startup.peek());
    if (packet.kind === 'incomplete') return;
    let rest = this.#startup.take();
    for (; packet.kind === 'encryption'; packet = readPgStartup(rest)) {
      this.#host.toClient(noEncryption);
      rest = rest.subarray(packet.size);
    }
    if (packet.kind === 'incomplete') return this.#startup.add(rest);
    if (packet.kind === 'other') {
      if (packet.isCancelRequest) this.#host.trace?.({ type: 'cancel-request' });
      this.#host.toServer(rest);
      this.#isAside = true;
      return this.#host.stepAside(packet.reason);
    }
    this.#exchange = new PgExchange(this.#host, packet.parameters, () => this.#wake(this.#exchange!));
    this.#host.toServer(rest.subarray(0, packet.size));
    this.fromClient(rest.subarray(packet.size));
  }

  #wake(exchange: PgExchange): void {
    if (this.#isOver) return;
    const obstacle = this.#advance(exchange);
    if (obstacle === null) exchange.flush();
    else this.#stepAside(exchange, obstacle);
  }

  /** Does all that is possible without more input. Returns a reason to step aside, or null. */
  #advance(exchange: PgExchange): string | null {
    while (!exchange.isOver) {
      // Steps insert messages into both streams, so neither may be in the middle of a message.
      const canInsert = this.#frames.isBetween && exchange.replies.frames.isBetween;
      if (this.#steps !== null && canInsert && this.#canResume()) this.#resume(exchange, this.#steps);
      else if (this.#chunk === null || !this.#readsClient) break;
      else {
        const obstacle = this.#readClient(exchange, this.#chunk);
        if (obstacle !== null) return obstacle;
      }
    }
    return null;
  }

  #resume(exchange: PgExchange, steps: PgSteps): void {
    assert(this.#frames.isBetween, 'steps add requests only between two messages of the client');
    const next = steps.next();
    this.#steps = next.done ? null : steps;
    if (!next.done) this.#canResume = next.value;
    else exchange.endSteps();
  }

  /** Reads at most one message. Returns a reason to step aside, or null. The types d, c and f belong to a COPY. */
  #readClient(exchange: PgExchange, chunk: Uint8Array): string | null {
    const { session, toServer } = exchange;
    const frames = this.#frames;
    const from = this.#at;

    if (frames.isBetween) {
      const type = String.fromCharCode(chunk[from]!);
      if (!clientTypes.includes(type)) return notPgProtocol;
      if (session.bytes > maxSessionBytes && type !== 'd' && type !== 'c' && type !== 'f')
        return 'a session has more than 64 MiB of prepared statements and open requests';
      // `probe` is the check for stale reads. While it is on, it also has steps for Parse and Bind.
      this.#isGathering =
        this.#host.wantsCommits &&
        (exchange.probe.takes(type) || type in stepsByType) &&
        !session.requests.isCopying;
      frames.begin(type, this.#isGathering ? maxPgGathered : (keptByType[type] ?? 0));
    }

    this.#at = frames.read(chunk, from);
    if (!this.#isGathering) toServer.add(chunk, from, this.#at);
    else if (frames.size > maxPgGathered) {
      this.#isGathering = false;
      toServer.add(frames.kept.peek());
      this.#host.noteUnread('a query is longer than 8 MiB');
    }
    if (this.#at === chunk.length) {
      this.#chunk = this.#later.length === 0 ? null : this.#later.take();
      this.#at = 0;
    }
    if (!frames.isBetween) return frames.isBroken ? notPgProtocol : null;

    // The message is complete. Unless it was gathered, it has passed already.
    const message = frames.kept.take();
    if (this.#isGathering) {
      assert(this.#steps === null, 'steps work at one message at a time');
      exchange.unsent = message;
      const steps = stepsByType[frames.type]?.(exchange, message) ?? exchange.probe.passParseOrBind(message);
      this.#resume(exchange, steps);
    } else if (frames.type !== 'd') session.noteRequest(frames.type, message, 'whole');
    return null;
  }

  #stepAside(exchange: PgExchange, reason: string, restOfServer?: Uint8Array): void {
    exchange.giveUp(restOfServer);
    if (this.#isGathering) exchange.toServer.add(this.#frames.kept.take());
    if (this.#chunk !== null) exchange.toServer.add(this.#chunk, this.#at);
    exchange.toServer.add(this.#later.take());
    exchange.flush();
    this.#isAside = true;
    this.#exchange = this.#steps = this.#chunk = null;
    this.#host.stepAside(reason);
  }
}
