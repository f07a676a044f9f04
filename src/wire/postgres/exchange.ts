import { assert } from '../../lib/assert.ts';
import type { Commit } from '../../model/commit.ts';
import type { ConversationHost, PendingCommit } from '../conversation.ts';
import { ByteOutbox } from '../buffers.ts';
import { buildPgMessage } from './messages.ts';
import { PgReplies } from './replies.ts';
import type { PgRequest, PgView } from './requests.ts';
import { PgSessionState } from './session.ts';
import type { PgSql } from './statements.ts';
import { PgReadProbe } from './reads/probe.ts';

/** Work that waits for the server. It yields the condition on which it goes on. Meanwhile the client's next messages wait. */
export type PgSteps<T = void> = Generator<() => boolean, T, void>;

/** A name of its own leaves the client's unnamed statement and portal alone. */
export const hiddenPgName = 'replab proxy';
const flush = buildPgMessage('H');
const sync = buildPgMessage('S');
const bind = buildPgMessage('B', hiddenPgName, hiddenPgName, 6);
const execute = buildPgMessage('E', hiddenPgName, 4);
const closes = ['P', 'S'].map((what) => buildPgMessage('C', what + hiddenPgName));

/** The means with which steps talk to the server in a client's session. */
export class PgExchange {
  readonly host: ConversationHost;
  readonly session: PgSessionState;
  readonly replies: PgReplies;
  readonly toServer: ByteOutbox;
  readonly probe: PgReadProbe = new PgReadProbe(this);
  /** Lets steps go on whose condition has become true without new bytes. */
  readonly wake: () => void;
  /** The message of the client at which the steps work, until they send a part of it. */
  unsent: Uint8Array | null = null;
  /** A trap has taken the connection. */
  isOver = false;
  readonly #toClient: ByteOutbox;
  #pending: PendingCommit | null = null;
  /** The client has got an error for the message at which the steps work. */
  #hasShownError = false;

  constructor(host: ConversationHost, startup: ReadonlyMap<string, string>, wake: () => void) {
    this.wake = wake;
    this.host = host;
    this.toServer = new ByteOutbox((bytes) => host.toServer(bytes));
    this.#toClient = new ByteOutbox((bytes) => host.toClient(bytes));
    this.session = new PgSessionState(startup, host);
    this.replies = new PgReplies(this.session, this.#toClient);
  }

  send(message: Uint8Array, view: PgView = 'whole', sql?: PgSql): PgRequest {
    if (view !== 'hidden') this.unsent = null;
    this.toServer.add(message);
    return this.session.noteRequest(String.fromCharCode(message[0]!), message, view, sql);
  }

  /** Sends a statement of the proxy, and returns its Execute. */
  sendOwn(sql: string, view: 'hidden' | 'commit' = 'hidden'): PgRequest {
    // After an error, the server has skipped the last Close.
    this.sendCloses();
    for (const message of [buildPgMessage('P', hiddenPgName, sql, 2), bind]) this.send(message, view);
    const request = this.send(execute, view);
    this.sendCloses();
    return request;
  }

  sendCloses(): void {
    for (const message of closes) this.send(message, 'hidden');
  }

  /** Outside a transaction block, this commits. */
  sendSync(): PgRequest {
    return this.send(sync, 'hidden');
  }

  /** A hidden question in the client's transaction. After an error, the server skips to the next Sync. */
  *ask(sql: string): PgSteps<PgRequest> {
    const request = this.sendOwn(sql);
    yield* this.drain();
    // A cancel request can also hit the Close behind it.
    request.error ??= this.session.requests.skipsAfter;
    return request;
  }

  /** A statement of the proxy, with a Sync. */
  *run(sql: string, view: 'hidden' | 'commit' = 'hidden'): PgSteps<PgRequest> {
    const request = this.sendOwn(sql, view);
    yield* this.finish(this.sendSync());
    return request;
  }

  *finish(request: PgRequest): PgSteps<PgRequest> {
    if (!request.endsReady) this.toServer.add(flush);
    if (!request.isDone) yield () => request.isDone;
    return request;
  }

  /** Waits for the answers up to the last Sync or Query, or until the server wants the rows of a COPY. */
  *awaitReady(): PgSteps {
    const { requests } = this.session;
    if (requests.readyCount > 0) yield () => requests.readyCount === 0 || requests.isCopying;
  }

  /** Waits for all answers. False if the server would not run a statement now: it skips, or wants the rows of a COPY. */
  *drain(): PgSteps<boolean> {
    const { requests } = this.session;
    if (requests.first !== undefined && !requests.isCopying) {
      this.toServer.add(flush);
      yield () => requests.first === undefined || requests.isCopying;
    }
    return !requests.isCopying && requests.skipsAfter === null;
  }

  /** Runs the steps that commit, between the two places where a trap can fire. False: the server has sent an error. */
  *commit(commit: Commit | null, start: () => PgSteps<PgRequest>): PgSteps<boolean> {
    if (commit === null) return (yield* start()).error === null;
    this.flush();
    const pending = this.host.beginCommit(commit);
    if (pending === null) return yield* this.#stop();
    this.#pending = pending;
    // A procedure may run for long, and report its progress in notices.
    this.replies.hold(commit.isOpaque ? 'results' : 'all');
    const { error } = yield* start();
    this.#pending = null;
    this.flush();
    if (error !== null) pending.fail();
    else if (!pending.succeed()) return yield* this.#stop();
    this.replies.release();
    return error === null;
  }

  /** Gives the client the error of a question. It may take the place of the answer to the client's message. */
  showError(error: Uint8Array): void {
    this.#hasShownError = true;
    this.replies.show(error);
  }

  endSteps(): void {
    assert(this.#pending === null, 'the answer to a commit waits until the commit is settled');
    assert(
      this.unsent === null || this.#hasShownError,
      'a message of the client reaches the server, or gets an error',
    );
    this.unsent = null;
    this.#hasShownError = false;
    this.replies.release();
  }

  flush(): void {
    this.toServer.flush();
    this.#toClient.flush();
  }

  /** Passes on all that it holds. */
  giveUp(restOfServer?: Uint8Array): void {
    this.#pending?.fail();
    if (this.unsent !== null) this.toServer.add(this.unsent);
    this.replies.giveUp(restOfServer);
  }

  *#stop(): PgSteps<never> {
    this.isOver = true;
    for (;;) yield () => false;
  }
}
