/**
 * Serves one Redis client of a built-in node: parses its commands, runs them, and writes the replies.
 *
 * Commands run as they arrive, and replies leave in the order of the commands. If a client pipelines `SET x 1` and `PING`,
 * and the SET must wait for replication, the PING runs at once, but its PONG waits for the OK.
 *
 * A client that has closed only its own side (FIN) still gets its replies, so that `printf … | nc` works. A client that
 * gives up must therefore reset the connection; its queued requests are then dropped.
 */
import type { Socket } from 'node:net';
import { isWrite, type Outcome } from '../../replication/requests/request.ts';
import type { Guest } from '../../lib/crowd.ts';
import { afterTask } from './after-task.ts';
import { clientMemory, heldFull, openFull, type ClientMemory, type Holder } from './client-memory.ts';
import type { Counters, DropReason } from './counters.ts';
import type { Requester, Submitted } from './request-queue.ts';
import type { Ask, CommandContext, RespCommand, ServedNode } from './resp-commands/command.ts';
import { authRequired } from './resp-commands/connection.ts';
import { newSession, requestOf } from './resp-commands/session.ts';
import { multiRefusal } from './resp-commands/transactions.ts';
import { formatFailure, formatOverload } from './resp-outcome.ts';
import { RespParser } from '../../wire/resp/command-parser.ts';
import { ByteFeed } from './byte-feed.ts';
import { decodeTexts } from './resp-text.ts';
import { routeOf } from './shard-route.ts';
import { ReplyOrder, type Slot } from './reply-order.ts';
import { error, type Reply } from './resp-value.ts';
import { messageOf } from '../../lib/text.ts';

/** A connection is not read while it is at one of these limits. An *open* command is one whose reply has not left yet. */
const limits = { open: 1024, openBytes: 16 * 1024 * 1024, unreadBytes: 16 * 1024 * 1024 };
/** After the last reply a socket stays open this long, and its input is ignored. Closing at once can lose the reply. */
const lingerMs = 1000;

/** Counts the chunks of all clients. The client with the lowest `heardAt` has been quiet longest. */
let arrivals = 0;

export interface ClientConnectionOptions {
  readonly id: number;
  readonly socket: Socket;
  readonly node: ServedNode;
  readonly commands: ReadonlyMap<string, RespCommand>;
  readonly counters: Counters;
  /** The memory that all clients share. */
  readonly memory: ClientMemory;
  /** Queues a request for the replica of a shard, or of every shard. */
  submit(from: ClientConnection, route: number | 'every', submitted: Submitted): void;
  /** The client has read replies, so `canTakeReplies` may have become true. */
  onRoom(connection: ClientConnection): void;
  onClose(connection: ClientConnection): void;
}

/** `Requester`, `Guest` and `Holder` are its roles in the request queue, the limit on clients, and the limit on their memory. */
export class ClientConnection implements Requester, Guest, Holder {
  readonly #options: ClientConnectionOptions;
  readonly #parser = new RespParser(new ByteFeed());
  readonly #context: CommandContext;
  readonly #replies = new ReplyOrder();
  /** The slot number of the write in `session.last`. */
  #lastWriteNumber = 0;
  /** The node reads no more commands, and closes the connection when the open ones are answered. */
  #ending = false;
  #inputEnded = false;
  #stalled = false;
  #flushing = false;
  #closed = false;
  #heardAt = 0;

  constructor(options: ClientConnectionOptions) {
    this.#options = options;
    const { id, socket, node, commands, memory } = options;
    this.#context = { session: newSession(id, socket), node, commands };
    socket.on('data', (chunk: Buffer) => {
      if (this.#ending) return;
      arrivals += 1;
      this.#heardAt = arrivals;
      this.#parser.push(chunk);
      memory.grow(chunk.length);
      this.#runCommands();
    });
    socket.on('drain', () => this.#flush());
    socket.on('end', () => {
      this.#inputEnded = true;
      this.#runCommands();
    });
    // 'close' follows.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#closed = true;
      options.onClose(this);
    });
  }

  /** The client can get no more replies. */
  get closed(): boolean {
    return this.#closed;
  }

  get canTakeReplies(): boolean {
    return this.#unreadBytes < limits.unreadBytes;
  }

  get heardAt(): number {
    return this.#heardAt;
  }

  /** The client waits for a reply, so a new client must not take its place. */
  get waits(): boolean {
    return this.#replies.open > 0 || this.#options.socket.writableLength > 0;
  }

  get heldBytes(): number {
    return this.#parser.heldBytes + this.#unreadBytes;
  }

  get openBytes(): number {
    return this.#replies.openBytes;
  }

  /** The node has too many clients, and this one has been quiet longest. */
  giveWay(): void {
    this.#reset('too-many-clients');
  }

  /** Ends the connection with an error, because the node already serves `max` clients. */
  refuse(max: number): void {
    const why = `it serves ${max} clients at a time, and all of them wait for an answer`;
    this.#fail('too-many-clients', formatOverload(this.#options.node, why));
    this.#flushSoon();
  }

  /** All clients together use too much memory. One that does not read its replies would not read an error either. */
  endForMemory(): void {
    if (this.#unreadBytes > this.#parser.heldBytes) return this.#reset('client-memory');
    this.#parser.clear();
    this.#fail('client-memory', formatOverload(this.#options.node, heldFull));
    this.#flushSoon();
  }

  /** Reads no more commands, and closes the connection when all open ones are answered. */
  end(): void {
    this.#ending = true;
    this.#flush();
  }

  destroy(): void {
    this.#closed = true;
    this.#options.socket.destroy();
  }

  get #unreadBytes(): number {
    return this.#options.socket.writableLength + this.#replies.heldBytes;
  }

  /** Runs the commands that have arrived, until a limit is reached. */
  #runCommands(): void {
    while (!this.#ending && !this.#closed) {
      if (!this.#canTakeCommand()) {
        this.#writeReady();
        this.#flushSoon();
        if (!this.#canTakeCommand()) {
          this.#stall();
          break;
        }
      }
      const parsed = this.#parser.next();
      if (parsed === null) {
        if (this.#inputEnded) this.#ending = true;
        break;
      }
      if (parsed.type === 'fault') this.#fail('resp-protocol', parsed.text);
      else if (parsed.inline && isHttp(parsed.args)) this.#reset('http-on-client-port');
      else this.#execute(parsed.args, parsed.bytes);
    }
    // Usually the oldest command waits for the replica, and its reply will cause the flush.
    if (this.#ending || !this.#replies.isWaiting) this.#flushSoon();
  }

  #canTakeCommand(): boolean {
    const { open, openBytes } = this.#replies;
    if (open === 0) return this.canTakeReplies;
    if (open >= limits.open || openBytes >= limits.openBytes || this.#options.memory.full) return false;
    return this.canTakeReplies;
  }

  #stall(): void {
    this.#stalled = true;
    this.#options.socket.pause();
  }

  /**
   * Closes the connection at once. None of its commands is executed any more, not even those in a queue. It sends a
   * reset, because a client that ignores a FIN would keep its slot at the proxy.
   */
  #reset(reason: DropReason): void {
    this.#options.counters.count(reason);
    this.#closed = true;
    this.#options.socket.resetAndDestroy();
  }

  /** Sends one error after the earlier replies, and ends the connection: later commands cannot or must not be read. */
  #fail(reason: DropReason, text: string): void {
    this.#options.counters.count(reason);
    this.#fill(this.#replies.add(0), error(text));
    this.#ending = true;
  }

  /** A command first gets its `slot` in the order of replies. An error fills the slot at once. */
  #execute(args: readonly string[], bytes: number): void {
    const { commands, session } = this.#context;
    const slot = this.#replies.add(bytes);
    const command = commands.get(args[0]!) ?? commands.get(args[0]!.toUpperCase());
    const commandError = findCommandError(command, args);
    const texts = command?.takesBytes ? args : decodeTexts(args);

    if (!session.isAuthenticated && !command?.beforeAuth) this.#fill(slot, authRequired);
    else if (session.inMulti && !command?.inMulti) this.#fill(slot, error(multiRefusal));
    else if (bytes > clientMemory.small && this.#options.memory.full)
      this.#fill(slot, error(formatOverload(this.#options.node, openFull)));
    else if (command === undefined || commandError !== null) this.#fill(slot, error(commandError!));
    else if ('refusal' in texts) this.#fill(slot, error(texts.refusal));
    else if (command.afterEarlier && this.#replies.open > 1) {
      slot.deferred = () => this.#run(command, texts.slice(1), slot, bytes);
    } else this.#run(command, texts.slice(1), slot, bytes);
    if (command?.closes) this.#ending = true;
  }

  #run(command: RespCommand, args: readonly string[], slot: Slot, bytes: number): void {
    let result;
    try {
      result = command.run(args, this.#context);
    } catch (failure) {
      // Commands such as RL.LOG read the store at once, which can fail. A request to the replica can only fail later.
      result = error(`REFUSED turn-failed ${messageOf(failure)}`);
    }
    if (result.kind === 'ask') this.#submitRequest(result, slot, bytes);
    else this.#fill(slot, result);
  }

  /** Queues a request for the replica of its shard. The outcome fills the slot later. */
  #submitRequest(ask: Ask, slot: Slot, bytes: number): void {
    const { node } = this.#options;
    const { version } = this.#context.session;
    const route = routeOf(ask.op, node.shards, ask.shard);
    // The keys are in several shards.
    if (route === 'apart') {
      this.#fill(slot, error(formatFailure(crossShard, node.self, node.clientPorts)));
      return;
    }

    const shard = route === 'every' ? 0 : route;
    const answer = (outcome: Outcome): void => {
      if (this.#closed) return;
      this.#rememberWrite(ask, shard, outcome, slot);
      const value =
        outcome.type === 'ok'
          ? ask.answer(outcome)
          : error(formatFailure(outcome, node.self, node.clientPorts));
      this.#replies.fill(slot, value, version);
      this.#flushSoon();
    };
    this.#options.submit(this, route, {
      request: requestOf(ask, shard, this.#context.session),
      bytes,
      answer,
    });
  }

  #fill(slot: Slot, value: Reply): void {
    this.#replies.fill(slot, value, this.#context.session.version);
  }

  /** WAIT and RL.LAST need the last write in the order of commands. Outcomes can arrive in another order. */
  #rememberWrite({ op }: Ask, shard: number, outcome: Outcome, slot: Slot): void {
    if (!isWrite(op) || outcome.type === 'refused' || outcome.at === undefined) return;
    if (slot.number < this.#lastWriteNumber) return;
    this.#lastWriteNumber = slot.number;
    this.#context.session.last = { shard, at: outcome.at, copies: outcome.copies ?? 1 };
  }

  #flushSoon(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    // The delay lets all replies to one batch of requests leave in one write.
    afterTask(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#closed) return;
    this.#writeReady();
    if (this.canTakeReplies) this.#options.onRoom(this);
    if (this.#stalled && !this.#ending && this.#canTakeCommand()) {
      this.#stalled = false;
      this.#options.socket.resume();
      this.#runCommands();
    } else if (this.#ending && this.#replies.open === 0) this.#finish();
  }

  #finish(): void {
    const { socket } = this.#options;
    if (socket.writableEnded) return;
    socket.resume();
    socket.end(() => setTimeout(() => socket.destroy(), lingerMs).unref());
  }

  /** Sends the replies up to the first that is missing. */
  #writeReady(): void {
    const text = this.#replies.takeReady();
    if (text === '') return;
    this.#options.socket.write(text, 'latin1');
    this.#options.memory.grow(text.length);
  }
}

const crossShard = { type: 'refused', code: 'cross-shard' } as const;

/**
 * Whether a line is an HTTP request line, with any method, or an HTTP header. A web page can make a browser send
 * commands to a node in the body of a request, and the request line comes before the body. (Redis recognizes only
 * `POST` and `Host:`.)
 */
function isHttp(line: readonly string[]): boolean {
  return /^post$|:/i.test(line[0]!) || /^http\/\d/i.test(line.at(-1)!);
}

/** The text of an error reply when the command is unknown or has a wrong number of arguments; else null. */
function findCommandError(command: RespCommand | undefined, args: readonly string[]): string | null {
  return command === undefined ? formatUnknownCommand(args) : findArityError(command, args.length - 1);
}

function formatUnknownCommand(args: readonly string[]): string {
  const shown = args.slice(1, 4).map((arg) => `'${toPrintable(arg)}' `);
  return `ERR unknown command '${toPrintable(args[0]!)}', with args beginning with: ${shown.join('')}`;
}

function toPrintable(text: string): string {
  return text.slice(0, 64).replaceAll(/[^ -~]/g, '?');
}

function findArityError({ name, arity: [min, max] }: RespCommand, count: number): string | null {
  return count < min || count > max
    ? `ERR wrong number of arguments for '${name.toLowerCase()}' command`
    : null;
}
