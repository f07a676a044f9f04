/**
 * A tap sits in the proxy on one connection from a client to a database server, so that a trap can break it at a commit.
 * A trap is a fault that waits for a chosen commit. With `replab trap lose-reply`, for example:
 *
 *     client ── COMMIT ──> tap ── COMMIT ──> server     the server commits
 *     client <── FIN ───── tap <── ok ────── server     the tap drops the reply, and resets the server's socket
 *
 * Three parts share the work. The conversation, or reader, parses the wire protocol and finds the commits. `link.commits`
 * decides which commit a trap takes. The tap moves the bytes, with backpressure, and breaks or hangs the connection.
 * Two pipes connect it to the client and apply the network faults. To them, the tap looks like the server's socket:
 *
 *     client ──> forward pipe ──> write() ──> conversation ──> toServer() ──> server
 *     client <── back pipe <──── toClient() <── conversation <─────────────── server
 *
 * The tap gathers what the conversation sends, and writes it after the call, in `#flush`. So the pieces of a chunk leave
 * together, and no pipe calls back into a conversation that is still at work.
 */
import type { Socket } from 'node:net';
import { assert } from '../../lib/assert.ts';
import type { Commit, TrapEnding } from '../../model/commit.ts';
import type { TraceStep } from '../../model/trace.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { failedReader, type CommitWatch, type WatchedConnection } from '../../wire/commit-watch.ts';
import type { Conversation, ConversationHost, PendingCommit } from '../../wire/conversation.ts';
import type { StartConversation } from './protocols.ts';
import { ReplyGate } from './reply-gate.ts';
import type { Room } from './room.ts';
import { isBlocked, resetSocket, type PipeSink, type PipeSource } from './socket.ts';
import type { ReadWatch } from '../../wire/reads/read.ts';
import type { UnreadCause } from '../../wire/unread-tally.ts';

/** The part of a link, the proxy's path from clients to one node, that its taps use. */
export interface TapLink {
  readonly node: NodeId;
  readonly commits: CommitWatch;
  readonly startConversation: StartConversation;
  /** The limits of a connection's buffers, in bytes. */
  room(): Room;
}

/** The events of a socket that pipes use. Each has one listener. */
interface TapListeners {
  data(chunk: Buffer): void;
  end(): void;
  drain(): void;
  /** The tap ends the client's stream itself. */
  broken(ending: TrapEnding): void;
}

type Side = 'fromClient' | 'fromServer';

export class Tap implements PipeSource, PipeSink, ConversationHost, WatchedConnection {
  readonly #server: Socket;
  readonly #link: TapLink;
  readonly #listeners: Partial<TapListeners> = {};

  /** Null once the tap no longer parses the connection. Bytes then pass unchanged, unless it is cut off. */
  #conversation: Conversation | null = null;
  /** Why the tap no longer parses the connection, such as TLS, if traps may miss commits because of that. */
  #unread: UnreadCause | null = null;
  /** Only a conversation that was asked for commits holds bytes back or adds its own. */
  #mayHaveChangedBytes = false;
  /** The commit that the server has not answered yet. */
  #pending: PendingCommit | null = null;

  // Copies of the conversation's state after its last call. Pipes and timers read these, so they run no code of a reader.
  /** The bytes of the client that the conversation holds back until the server has answered. */
  #backlogBytes = 0;
  #isReaderBusy = false;
  #isInBatch = false;

  /** `hung`: open, but all bytes are dropped. `breaking`: `#flush` sends what it has gathered, and then makes it `broken`. */
  #state: 'open' | 'hung' | 'breaking' | 'broken' = 'open';
  /** Whether the client sees a break as FIN (`close`) or as RST. */
  #ending: TrapEnding = 'close';
  #hasClientEnded = false;
  /** The calls of `hold` that are not released yet. */
  #holds = 0;

  readonly #toServer: Uint8Array[] = [];
  readonly #toClient: Uint8Array[] = [];
  #willFlush = false;
  /** The forward pipe was blocked at the last flush, so it needs a `drain` event when there is room again. */
  #owesDrain = false;
  /** The bytes that the back pipe has got since it asked for a pause; null while it has room. */
  #excessBytes: number | null = null;
  /** All replies pass here. It delays them only for a trap with `--pipeline`, which drops all replies of a pipeline. */
  readonly #gate = new ReplyGate({
    isWorking: () => this.#isBusy || this.#pending !== null,
    isInBatch: () => this.#isInBatch,
    pass: (bytes) => this.#passToClient(bytes),
  });

  constructor(server: Socket, link: TapLink) {
    this.#server = server;
    this.#link = link;
    this.#guard(() => (this.#conversation = link.startConversation(this)));
    server.on('data', (chunk: Buffer) => this.#feed('fromServer', chunk, this.#toClient));
    server.on('drain', () => this.#flush());
    server.on('close', () => this.#endConversation());
    server.on('end', () => {
      this.#endConversation();
      if (this.isCutOff) server.destroy();
      else this.#listeners.end?.();
    });
  }

  get node(): NodeId {
    return this.#link.node;
  }

  /** The connection is hung or broken. The client learns nothing more about the server's side, not even its end. */
  get isCutOff(): boolean {
    return this.#state !== 'open';
  }

  get writableLength(): number {
    return this.isCutOff ? 0 : this.#server.writableLength + this.#backlogBytes;
  }

  /** The server has not got all requests yet. */
  get #isBusy(): boolean {
    return this.#holds > 0 || this.#isReaderBusy;
  }

  get writableNeedDrain(): boolean {
    return !this.isCutOff && (isBlocked(this.#server) || this.#isBacklogFull);
  }

  get #isBacklogFull(): boolean {
    const backlog = this.#backlogBytes;
    return backlog > 0 && backlog >= this.#link.room().waiting;
  }

  /** Too many replies wait for a client that does not read. The tap then stops looking for commits, so the backlog can pass. */
  get #isFlooded(): boolean {
    return this.#excessBytes !== null && this.#excessBytes > this.#link.room().inFlight;
  }

  // The pipes call these, as they would on a socket.

  on<E extends keyof TapListeners>(event: E, listener: TapListeners[E]): void {
    this.#listeners[event] = listener;
  }

  write(chunk: Buffer): void {
    if (this.#unread !== null) this.#link.commits.noteUnread(this, this.#unread);
    this.#feed('fromClient', chunk, this.#toServer);
    this.#gate.noteRequest();
  }

  end(): void {
    this.#hasClientEnded = true;
    this.#flush();
  }

  /** The client has reset. Without a tap, the server would already have the requests that wait here, so it still gets them. */
  passReset(): void {
    if (this.#isBusy) this.end();
    else resetSocket(this.#server);
  }

  pause(): void {
    this.#excessBytes = 0;
    this.#pauseOrResume();
  }

  resume(): void {
    this.#excessBytes = null;
    this.#pauseOrResume();
  }

  // The conversation calls these. `ConversationHost` has their contracts.

  toServer(bytes: Uint8Array): void {
    this.#gather(this.#toServer, bytes);
  }

  toClient(bytes: Uint8Array): void {
    this.#gather(this.#toClient, bytes);
  }

  /** A trap or a check is on, so the conversation has to find the commits. */
  get wantsCommits(): boolean {
    return (this.#link.commits.wantsCommits || this.#gate.isShut) && !this.#isFlooded;
  }

  get trace(): ((step: TraceStep) => void) | undefined {
    const { commits } = this.#link;
    return commits.isTraced ? (step) => commits.trace(step, this) : undefined;
  }

  /** Present while the check for stale reads is on. */
  get reads(): ReadWatch | undefined {
    const check = this.#link.commits.reads;
    if (this.#isFlooded || check === null) return undefined;

    const resumeReader = (resume: () => void): void => {
      if (this.#conversation !== null) this.#guard(resume);
      this.#flushSoon();
    };
    const onError = (error: unknown): void =>
      this.#conversation === null ? this.#report(error) : this.#giveUp(error);
    return check.watchAt(this.node, resumeReader, onError);
  }

  /** A commit is about to go to the server. Null: a trap drops the request. `succeed` returns false if one drops the reply. */
  beginCommit(commit: Commit): PendingCommit | null {
    assert(this.#pending === null, 'a connection has one commit in flight at a time');
    const pending = this.#link.commits.begin(this, commit);
    if (pending === null) return null;
    this.#pending = pending;

    const takePending = (): PendingCommit => {
      assert(this.#pending === pending, 'a reader settles a commit once');
      this.#pending = null;
      return pending;
    };
    return {
      succeed: (transaction) => {
        const passes = takePending().succeed(transaction);
        this.#gate.noteCommit();
        return passes;
      },
      fail: () => takePending().fail(),
    };
  }

  wouldLoseRequest(commit: Commit): boolean {
    return this.#link.commits.wouldLoseRequest(commit);
  }

  passBlocking(commit: Commit, part: 'request' | 'reply'): boolean {
    return this.#link.commits.passBlocking(this, commit, part);
  }

  noteUnread(reason: string): void {
    this.#link.commits.noteUnread(this, { reason });
  }

  /** The conversation stops parsing this connection. */
  stepAside(reason: string | null): void {
    this.#dropConversation();
    this.#unread = reason === null ? null : { reason };
    if (reason !== null) this.noteUnread(reason);
  }

  // Traps and the traces of a sweep call these.

  /** Drops all further bytes. The session at the server stays, with its locks, as when a network loses all packets. */
  hang(): void {
    if (!this.isCutOff) this.#state = 'hung';
    this.#dropConversation();
  }

  breakOff(ending: TrapEnding = 'close'): void {
    if (this.#state === 'broken') return;
    this.#state = 'breaking';
    this.#ending = ending;
    this.#dropConversation();
  }

  /** Lets the rest of the client's pipeline run, drops its replies, and then calls `finish`. */
  mutePipeline(finish: () => void): void {
    const hasMoreRequests = (this.#conversation?.backlogBytes ?? 0) > 0;
    this.#gate.shut(hasMoreRequests, (pipeline) => {
      if (pipeline !== null) this.#guard(() => this.trace?.({ type: 'pipeline', ...pipeline }));
      finish();
    });
  }

  /** Holds back the requests and a break. Returns the function that releases them. */
  hold(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.#flushSoon();
    };
  }

  /** Handles a chunk from either side. `onward` gathers the bytes for the other side. */
  #feed(side: Side, chunk: Buffer, onward: Uint8Array[]): void {
    if (this.isCutOff) return;
    this.#willFlush = true;
    if (this.#isFlooded) this.noteUnread('a client sends a huge pipeline before it reads the answers');
    this.#mayHaveChangedBytes ||= this.wantsCommits;
    if (this.#conversation === null) onward.push(chunk);
    else this.#read(this.#conversation, side, chunk, onward);
    this.#flush();
  }

  #read(conversation: Conversation, side: Side, chunk: Buffer, onward: Uint8Array[]): void {
    // Until the session is open, a conversation may keep the client's first bytes, even without a trap.
    let unsentStart: Uint8Array | undefined;
    const isRead = this.#guard(() => {
      unsentStart = conversation.unsentStart;
      const backward = onward === this.#toServer ? this.#toClient : this.#toServer;
      const onwardBefore = onward.length;
      const backwardBefore = backward.length;
      conversation[side](chunk);
      if (this.#mayHaveChangedBytes || unsentStart !== undefined) return;
      assert(
        backward.length === backwardBefore && equalsChunk(onward, onwardBefore, chunk),
        'without a trap or a check, each chunk passes at once and unchanged',
      );
    });
    if (isRead || this.isCutOff) return;

    // The reader has thrown, but has changed no bytes. So the connection goes on without it.
    if (unsentStart !== undefined) this.toServer(unsentStart);
    onward.push(chunk);
  }

  #endConversation(): void {
    this.#willFlush = true;
    this.#guard(() => this.#conversation?.serverEnded());
    this.#dropConversation();
    this.#flush();
    this.#gate.settle();
  }

  /**
   * Runs code of the reader (`wire/`). All of it goes through here, so that a bug in it cannot end the proxy. If `work`
   * throws, nothing that it has sent leaves, and the result is false.
   */
  #guard(work: () => unknown): boolean {
    const toServerBefore = this.#toServer.length;
    const toClientBefore = this.#toClient.length;
    try {
      work();
      const conversation = this.#conversation;
      this.#backlogBytes = conversation?.backlogBytes ?? 0;
      this.#isReaderBusy = conversation?.isBusy === true;
      this.#isInBatch = conversation?.isInBatch === true;
      return true;
    } catch (error) {
      this.#toServer.splice(toServerBefore);
      this.#toClient.splice(toClientBefore);
      this.#giveUp(error);
      return false;
    }
  }

  /**
   * Drops a reader that has thrown. If bytes may be stuck in it, the connection has to break too, because the client could
   * otherwise get a wrong answer.
   */
  #giveUp(error: unknown): void {
    this.#report(error);
    this.#unread = failedReader;
    if (this.#mayHaveChangedBytes && !this.isCutOff) this.breakOff();
    else this.#dropConversation();
  }

  #report(error: unknown): void {
    console.error(`On a connection to ${this.node}, ${failedReader.reason}:`, error);
    this.#link.commits.noteFailure(this);
  }

  /** A commit that is still without a reply counts as failed. */
  #dropConversation(): void {
    const pending = this.#pending;
    this.#conversation = null;
    this.#pending = null;
    this.#guard(() => pending?.fail());
    this.#flushSoon();
  }

  #gather(pieces: Uint8Array[], bytes: Uint8Array): void {
    if (!this.isCutOff && bytes.length > 0) pieces.push(bytes);
    this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#willFlush) return;
    this.#willFlush = true;
    queueMicrotask(() => this.#flush());
  }

  /** Writes the gathered bytes to both sides, and then ends the connection or wakes the forward pipe if that is due. */
  #flush(): void {
    const server = this.#server;
    this.#willFlush = false;

    if (!server.writable) this.#toServer.length = 0;
    if (this.#toServer.length > 0 && this.#holds === 0) server.write(takeJoined(this.#toServer));
    if (this.#toClient.length > 0)
      this.#gate.take(takeJoined(this.#toClient), this.#link.commits.wantsPipeline);
    if (this.#excessBytes !== null) this.#pauseOrResume();

    // A hung connection lasts until the client gives up. The client's FIN waits behind its last requests.
    const mustBreak = this.#state === 'breaking' || (this.#state === 'hung' && this.#hasClientEnded);
    if (mustBreak && this.#holds === 0) this.#break();
    else if (this.#hasClientEnded && server.writable && !this.#isBusy) server.end();

    const owedDrain = this.#owesDrain;
    this.#owesDrain = this.writableNeedDrain;
    if (owedDrain && !this.#owesDrain) queueMicrotask(() => this.#listeners.drain?.());
  }

  #passToClient(bytes: Buffer): void {
    if (this.#excessBytes !== null) this.#excessBytes += bytes.length;
    this.#listeners.data?.(bytes);
  }

  /**
   * Stops reading from the server while the back pipe has no room, with one exception. Some clients, such as redis-py, read
   * only when they have written a whole pipeline. A full backlog blocks them, and only replies can empty it. To avoid that
   * deadlock, the tap then reads on, up to a limit.
   */
  #pauseOrResume(): void {
    const excess = this.#excessBytes;
    const mayRead = excess === null || (this.#isBacklogFull && excess < 2 * this.#link.room().inFlight);
    if (mayRead) this.#server.resume();
    else this.#server.pause();
  }

  #break(): void {
    this.#state = 'broken';
    this.#gate.settle();
    resetSocket(this.#server);
    this.#listeners.broken?.(this.#ending);
    if (this.#ending === 'close') this.#listeners.end?.();
  }
}

/** Whether the pieces after the first `from` have exactly the bytes of `chunk`. Nearly always they are that very object. */
function equalsChunk(pieces: readonly Uint8Array[], from: number, chunk: Buffer): boolean {
  return (
    (pieces.length === from + 1 && pieces[from] === chunk) || chunk.equals(Buffer.concat(pieces.slice(from)))
  );
}

/** Empties `pieces`. A single piece is not copied. */
function takeJoined(pieces: Uint8Array[]): Buffer {
  if (pieces.length > 1) return Buffer.concat(pieces.splice(0));
  const only = pieces.pop()!;
  return Buffer.isBuffer(only) ? only : Buffer.from(only.buffer, only.byteOffset, only.length);
}
