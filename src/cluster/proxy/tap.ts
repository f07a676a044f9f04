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

/** The part of a link that its taps use. */
export interface TapLink {
  readonly node: NodeId;
  readonly commits: CommitWatch;
  readonly startConversation: StartConversation;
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

/**
 * Runs the conversation of one connection. For the pipes it takes the place of the dialled socket:
 *
 *     forward pipe ──> tap ──> conversation ──> server
 *        back pipe <──     <──              <──
 *
 * It gathers what the conversation sends, and writes it after the call. So the pieces of a chunk leave together, and no
 * pipe calls back into a conversation that is still at work. If a call throws, nothing that it has sent leaves: see `#guard`.
 */
export class Tap implements PipeSource, PipeSink, ConversationHost, WatchedConnection {
  readonly #server: Socket;
  readonly #link: TapLink;
  readonly #listeners: Partial<TapListeners> = {};
  /** Null when it has stepped aside or is over. */
  #conversation: Conversation | null = null;
  /** The state of the conversation after its last call. Pipes and timers read these copies, so they run no code of a reader. */
  #backlogBytes = 0;
  #isReaderBusy = false;
  #isInBatch = false;
  #state: 'open' | 'hung' | 'breaking' | 'broken' = 'open';
  /** Why the conversation has stepped aside. */
  #unread: UnreadCause | null = null;
  #pending: PendingCommit | null = null;
  readonly #toServer: Uint8Array[] = [];
  readonly #toClient: Uint8Array[] = [];
  #willFlush = false;
  #owesDrain = false;
  #hasClientEnded = false;
  /** The bytes that the back pipe has got since it asked for a pause; null while it has room. */
  #excessBytes: number | null = null;
  /** Only a conversation that was asked for commits holds bytes back or adds its own. */
  #mayHaveChangedBytes = false;
  #ending: TrapEnding = 'close';
  #holds = 0;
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

  /** The client learns nothing more about the server's side, not even its end. */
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

  /** So many answers wait for the client that the conversation has to let its backlog go. */
  get #isFlooded(): boolean {
    return this.#excessBytes !== null && this.#excessBytes > this.#link.room().inFlight;
  }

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

  toServer(bytes: Uint8Array): void {
    this.#gather(this.#toServer, bytes);
  }

  toClient(bytes: Uint8Array): void {
    this.#gather(this.#toClient, bytes);
  }

  get wantsCommits(): boolean {
    return (this.#link.commits.wantsCommits || this.#gate.isShut) && !this.#isFlooded;
  }

  get trace(): ((step: TraceStep) => void) | undefined {
    const { commits } = this.#link;
    return commits.isTraced ? (step) => commits.trace(step, this) : undefined;
  }

  get reads(): ReadWatch | undefined {
    if (this.#isFlooded) return undefined;
    return this.#link.commits.reads?.watchAt(
      this.node,
      (resume) => {
        if (this.#conversation !== null) this.#guard(resume);
        this.#flushSoon();
      },
      (error) => (this.#conversation === null ? this.#report(error) : this.#giveUp(error)),
    );
  }

  beginCommit(commit: Commit): PendingCommit | null {
    assert(this.#pending === null, 'a connection has one commit in flight at a time');
    const pending = this.#link.commits.begin(this, commit);
    if (pending === null) return null;
    this.#pending = pending;
    const take = (): PendingCommit => {
      assert(this.#pending === pending, 'a reader settles a commit once');
      this.#pending = null;
      return pending;
    };
    return {
      succeed: (transaction) => {
        const passes = take().succeed(transaction);
        this.#gate.noteCommit();
        return passes;
      },
      fail: () => take().fail(),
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

  stepAside(reason: string | null): void {
    this.#dropConversation();
    this.#unread = reason === null ? null : { reason };
    if (reason !== null) this.noteUnread(reason);
  }

  /** The session at the server stays, with its locks, as when a network loses all packets. */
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

  mutePipeline(finish: () => void): void {
    this.#gate.shut((this.#conversation?.backlogBytes ?? 0) > 0, (pipeline) => {
      if (pipeline !== null) this.#guard(() => this.trace?.({ type: 'pipeline', ...pipeline }));
      finish();
    });
  }

  hold(): () => void {
    this.#holds += 1;
    return () => {
      this.#holds -= 1;
      this.#flushSoon();
    };
  }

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
    let start: Uint8Array | undefined;
    const isRead = this.#guard(() => {
      start = conversation.unsentStart;
      const other = onward === this.#toServer ? this.#toClient : this.#toServer;
      const from = onward.length;
      const otherCount = other.length;
      conversation[side](chunk);
      if (this.#mayHaveChangedBytes || start !== undefined) return;
      assert(
        other.length === otherCount && makeUp(onward, from, chunk),
        'without a trap or a check, each chunk passes at once and unchanged',
      );
    });
    if (isRead || this.isCutOff) return;
    if (start !== undefined) this.toServer(start);
    onward.push(chunk);
  }

  #endConversation(): void {
    this.#willFlush = true;
    this.#guard(() => this.#conversation?.serverEnded());
    this.#dropConversation();
    this.#flush();
    this.#gate.settle();
  }

  /** All code of `wire/` that a connection runs goes through here, so that a bug in it cannot end the proxy. False if it threw. */
  #guard(work: () => unknown): boolean {
    const toServer = this.#toServer.length;
    const toClient = this.#toClient.length;
    try {
      work();
      const conversation = this.#conversation;
      this.#backlogBytes = conversation?.backlogBytes ?? 0;
      this.#isReaderBusy = conversation?.isBusy === true;
      this.#isInBatch = conversation?.isInBatch === true;
      return true;
    } catch (error) {
      this.#toServer.splice(toServer);
      this.#toClient.splice(toClient);
      this.#giveUp(error);
      return false;
    }
  }

  /** Bytes may be stuck in the conversation. The connection then has to end, or the client could get a wrong answer. */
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

  #dropConversation(): void {
    const pending = this.#pending;
    this.#conversation = this.#pending = null;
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

  #flush(): void {
    const server = this.#server;
    this.#willFlush = false;
    if (!server.writable) this.#toServer.length = 0;
    if (this.#toServer.length > 0 && this.#holds === 0) server.write(takeJoined(this.#toServer));
    if (this.#toClient.length > 0)
      this.#gate.take(takeJoined(this.#toClient), this.#link.commits.wantsPipeline);
    if (this.#excessBytes !== null) this.#pauseOrResume();
    const isDue = this.#state === 'breaking' || (this.#state === 'hung' && this.#hasClientEnded);
    if (isDue && this.#holds === 0) this.#break();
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
   * Some clients, such as redis-py, read only when they have written a whole pipeline. A full backlog blocks them, and only
   * answers can empty it. So the tap then reads on, although the back pipe has no room.
   */
  #pauseOrResume(): void {
    const excess = this.#excessBytes;
    if (excess === null || (this.#isBacklogFull && excess < 2 * this.#link.room().inFlight))
      this.#server.resume();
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
function makeUp(pieces: readonly Uint8Array[], from: number, chunk: Buffer): boolean {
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
