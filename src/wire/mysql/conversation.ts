/**
 * Relays one connection to MySQL or MariaDB through the proxy (the `host`), and finds its commits, so that a fault can hit one.
 *
 * While `host.wantsCommits`, a command that runs SQL is *gathered* (buffered until it is complete) and given to *steps*: a
 * generator that talks to the server, and yields each request whose reply it needs. For an INSERT in autocommit, the steps
 * announce the commit, send the INSERT, and hold its OK packet until the host lets it pass. Later commands wait for the steps.
 *
 * Otherwise no steps run and packets pass *raw*, but the session is still tracked, because a trap may be armed at any time. For
 * TLS, compression, replication and replab's own connections, the conversation *steps aside*: all further bytes pass unread.
 */
import { ByteBuffer } from '../buffers.ts';
import type { Conversation, ConversationHost } from '../conversation.ts';
import { MysqlExchange, type MysqlSteps } from './exchange.ts';
import { notMysqlProtocol } from './handshake.ts';
import type { MysqlPassage } from './packets.ts';
import { mysqlCommands as commands, mysqlReplies } from './protocol.ts';
import { MysqlReadProbe } from './reads/probe.ts';
import { MysqlRequest } from './request.ts';
import type { MysqlSchemaClock } from './session.ts';
import { chooseMysqlSteps } from './steps.ts';

const maxGathered = 8 * 2 ** 20;
/** While the open requests of a pipeline take more memory, the client waits. */
const maxRequestBytes = 16 * 2 ** 20;
/** With these, a replica or a tool for change capture asks for the binary log or a clone. */
const replicationCommands: ReadonlySet<number | undefined> = new Set([0x12, 0x15, 0x1e, 0x20]);
const none = new Uint8Array(0);

/** The reason to step aside, for users. Null: step aside silently, because no commit counts here. Undefined: carry on. */
type Obstacle = string | null | undefined;

export class MysqlConversation implements Conversation {
  readonly #host: ConversationHost;
  readonly #exchange: MysqlExchange;
  readonly #probe: MysqlReadProbe;
  #stage: 'greeting' | 'login' | 'session' | 'aside' = 'greeting';
  /** The connection began while commits were wanted, so the proxy changes its handshake to get the GTID of each commit. */
  #isAdapted = false;
  /** The waiting bytes of the client: those of `#chunk` from `#at`, and then `#later`. */
  #chunk: Uint8Array = none;
  #at = 0;
  readonly #later = new ByteBuffer();
  /** The client's current message is a command, and neither a part of a login nor data for LOAD DATA LOCAL. */
  #isCommand = false;
  #steps: MysqlSteps | null = null;
  /** The request whose reply the steps wait for. */
  #awaited: MysqlRequest | null = null;

  constructor(host: ConversationHost, clock: MysqlSchemaClock) {
    this.#host = host;
    this.#exchange = new MysqlExchange(host, clock, () => this.#flushOrStepAside(this.#advance()));
    this.#probe = new MysqlReadProbe(this.#exchange);
    this.#exchange.replies.expect(new MysqlRequest(none, 'shown', commands.connect));
  }

  get backlogBytes(): number {
    if (this.#isOver) return 0;
    const { requestBytes, wantsFile } = this.#exchange.replies;
    const waiting = this.#chunk.length - this.#at + this.#later.length;
    return waiting + (requestBytes > maxRequestBytes && !wantsFile ? requestBytes : 0);
  }

  get isBusy(): boolean {
    const { client, replies } = this.#exchange;
    return (
      !this.#isOver &&
      !replies.wantsFile &&
      (this.#steps !== null || (client.hasHeader && client.passage === null))
    );
  }

  fromClient(bytes: Uint8Array): void {
    if (this.#stage === 'aside') return this.#host.toServer(bytes);
    if (this.#isOver || bytes.length === 0) return;
    if (this.#chunk === none) this.#chunk = bytes;
    else this.#later.add(bytes);
    // The server must speak first.
    this.#flushOrStepAside(this.#stage === 'greeting' ? notMysqlProtocol : this.#advance());
  }

  fromServer(bytes: Uint8Array): void {
    if (this.#stage === 'aside') return this.#host.toClient(bytes);
    const { client, server, replies } = this.#exchange;
    for (let at = 0; at < bytes.length && !this.#isOver;) {
      if (this.#stage === 'greeting' && server.isBetween) this.#isAdapted = this.#host.wantsCommits;
      if (server.isBetween && this.#isReplyRaw) server.passage = 'raw';

      at = server.readHeader(bytes, at, client);
      if (!server.hasHeader) break;
      const passage = (server.passage ??= replies.choosePassage(server.length));
      at = server.readPayload(bytes, at, client);
      const payload = server.takeMessage();
      if (payload === null) continue;

      let obstacle = this.#readReply(payload, passage);
      if (obstacle === undefined) obstacle = this.#advance();
      if (obstacle !== undefined) return this.#stepAside(obstacle, bytes.subarray(at));
    }
    this.#exchange.flush();
  }

  serverEnded(): void {
    if (this.#isOver) return;
    const { replies } = this.#exchange;
    // A held success may still depend on a hidden COMMIT, so only an error is passed on.
    const held = replies.takeHeld();
    if (held.at(-1)?.[0] === mysqlReplies.error)
      for (const payload of held) this.#exchange.client.send(payload);
    this.#exchange.flush();
    this.#exchange.isOver = true;
  }

  get #isOver(): boolean {
    return this.#stage === 'aside' || this.#exchange.isOver;
  }

  get #isReplyRaw(): boolean {
    if (this.#stage === 'greeting') return !this.#isAdapted;
    return (this.#exchange.replies.current?.view ?? 'raw') === 'raw';
  }

  /** Once the proxy has changed the handshake or switched on GTID reports, it must convert replies until the connection ends. */
  get #isRequestRaw(): boolean {
    if (this.#stage === 'login') return !this.#isAdapted;
    const { session } = this.#exchange;
    return (
      !this.#host.wantsCommits &&
      !session.handshake.isChanged &&
      !session.hidesGtids &&
      this.#steps === null &&
      this.#isReplyRaw
    );
  }

  #flushOrStepAside(obstacle: Obstacle): void {
    if (obstacle === undefined) this.#exchange.flush();
    else this.#stepAside(obstacle, none);
  }

  #readReply(payload: Uint8Array, passage: MysqlPassage): Obstacle {
    const { server, session, replies } = this.#exchange;
    if (this.#stage === 'greeting') {
      session.handshake.readGreeting(payload, passage === 'gathered' && payload[0] !== mysqlReplies.error);
      this.#stage = 'login';
    }
    return replies.read(payload, server.length, passage) ? undefined : notMysqlProtocol;
  }

  /** Does all that is possible without more input. */
  #advance(): Obstacle {
    const { client, server } = this.#exchange;
    while (!this.#isOver) {
      if (this.#awaited?.isDone && server.isBetween) {
        this.#step(this.#steps!);
        continue;
      }

      if (this.#at === this.#chunk.length) {
        this.#chunk = this.#later.length === 0 ? none : this.#later.take();
        this.#at = 0;
      }

      // Read the header of the client's next packet, and decide how its message passes.
      if (client.isBetween && this.#chunk !== none && this.#isRequestRaw) client.passage = 'raw';
      const hadHeader = client.hasHeader;
      this.#at = client.readHeader(this.#chunk, this.#at, server);
      if (!client.hasHeader) {
        if (this.#chunk === none) break;
        continue;
      }
      client.passage ??= this.#choosePassage();
      if (client.passage === null) break;
      const { passage } = client;
      if (passage === 'raw' && !hadHeader && client.isFirstPacket) this.#isCommand = this.#beginsCommand;

      this.#at = client.readPayload(this.#chunk, this.#at, server);
      const payload = client.takeMessage();
      const obstacle = payload === null ? undefined : this.#readRequest(payload, passage);
      if (obstacle !== undefined) return obstacle;
      if (payload === null && this.#chunk === none) break;
    }
    return undefined;
  }

  get #beginsCommand(): boolean {
    const { client, replies } = this.#exchange;
    return this.#stage === 'session' && client.number === 0 && !replies.wantsFile;
  }

  /** Null: the command has to wait for the replies to all earlier ones. */
  #choosePassage(): MysqlPassage | null {
    const { client, server, replies } = this.#exchange;
    this.#isCommand = this.#beginsCommand;
    if (!this.#isCommand && this.#stage === 'session') return 'streamed';
    if (this.#steps !== null || replies.current !== undefined) return null;
    server.nextNumber = client.number;
    if (client.length <= maxGathered) return 'gathered';
    this.#host.noteUnread('a query is longer than 8 MiB');
    return 'streamed';
  }

  #readRequest(payload: Uint8Array, passage: MysqlPassage): Obstacle {
    const exchange = this.#exchange;
    const { client, server, session, replies } = exchange;
    const view = passage === 'raw' ? 'raw' : 'shown';
    if (this.#stage === 'login') {
      const obstacle = session.handshake.readLogin(payload, passage === 'gathered');
      if (passage === 'gathered') server.send(payload);
      replies.expect(new MysqlRequest(none, view, commands.logIn));
      this.#stage = 'session';
      return obstacle;
    }

    if (!this.#isCommand) {
      // An empty packet ends the file of LOAD DATA LOCAL.
      replies.wantsFile &&= client.length > 0;
      return undefined;
    }

    const request = new MysqlRequest(payload, view);
    const startSteps = passage === 'gathered' ? chooseMysqlSteps(request, this.#host) : null;
    if (startSteps !== null) {
      this.#step(startSteps(exchange, this.#probe, payload));
      return undefined;
    }

    if (request.runsSql) exchange.savedWarnings = null;
    // Between two traps, replab's own commands may change the schema unseen, so the catalog must be loaded again.
    if (!this.#host.wantsCommits) session.catalogAt = null;
    if (passage === 'gathered') exchange.send(request);
    else replies.expect(request);
    return replicationCommands.has(payload[0]) ? null : undefined;
  }

  #step(steps: MysqlSteps): void {
    const next = steps.next();
    this.#steps = next.done ? null : steps;
    this.#awaited = next.done ? null : next.value;
    if (next.done) this.#exchange.release();
  }

  #stepAside(reason: string | null, restOfServer: Uint8Array): void {
    const exchange = this.#exchange;
    exchange.giveUp();
    exchange.client.outbox.add(restOfServer);
    exchange.server.outbox.add(this.#chunk, this.#at);
    exchange.server.outbox.add(this.#later.take());
    exchange.flush();
    this.#stage = 'aside';
    this.#host.stepAside(reason);
  }
}
