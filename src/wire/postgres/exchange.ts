/**
 * Lets the proxy run its own SQL inside a client's PostgreSQL session, unseen by the client.
 *
 * The code that does so is written as *steps*: generators that yield a condition whenever they must wait for the server.
 * For example, `yield* exchange.ask('select 1')` sends Parse, Bind, Execute and Flush, waits for the replies, hides them
 * from the client, and returns the request with its `rows`. Meanwhile the client's next messages wait.
 */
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

/** Steps resume once the condition that they have yielded is true. */
export type PgSteps<T = void> = Generator<() => boolean, T, void>;

/** The name of the proxy's statement and portal. Unnamed ones would replace the client's unnamed statement and portal. */
export const hiddenPgName = 'replab proxy';
const flush = buildPgMessage('H');
const sync = buildPgMessage('S');
/** The numbers stand for zero bytes: no parameters or formats in the Bind, and no row limit in the Execute. */
const bind = buildPgMessage('B', hiddenPgName, hiddenPgName, 6);
const execute = buildPgMessage('E', hiddenPgName, 4);
const closes = ['P', 'S'].map((portalOrStatement) => buildPgMessage('C', portalOrStatement + hiddenPgName));

export class PgExchange {
  readonly host: ConversationHost;
  readonly session: PgSessionState;
  readonly replies: PgReplies;
  readonly toServer: ByteOutbox;
  /** The part of the check for stale reads that runs in this session. */
  readonly probe: PgReadProbe = new PgReadProbe(this);
  /** Lets steps go on whose condition has become true without new bytes. */
  readonly wake: () => void;
  /** The client's message that the steps are handling, until they send it or a part of it. */
  unsent: Uint8Array | null = null;
  /** A trap has taken the connection. */
  isOver = false;
  readonly #toClient: ByteOutbox;
  #pending: PendingCommit | null = null;
  /** The client has got an error for the message that the steps are handling. */
  #hasShownError = false;

  constructor(host: ConversationHost, startup: ReadonlyMap<string, string>, wake: () => void) {
    this.wake = wake;
    this.host = host;
    this.toServer = new ByteOutbox((bytes) => host.toServer(bytes));
    this.#toClient = new ByteOutbox((bytes) => host.toClient(bytes));
    this.session = new PgSessionState(startup, host);
    this.replies = new PgReplies(this.session, this.#toClient);
  }

  /** `view` says which of the replies the client gets. */
  send(message: Uint8Array, view: PgView = 'whole', sql?: PgSql): PgRequest {
    if (view !== 'hidden') this.unsent = null;
    this.toServer.add(message);
    return this.session.noteRequest(String.fromCharCode(message[0]!), message, view, sql);
  }

  /** Sends a statement of the proxy, closes its named statement and portal again, and returns its Execute. */
  sendOwn(sql: string, view: 'hidden' | 'commit' = 'hidden'): PgRequest {
    // The names may still be in use: if the proxy's last statement failed, the server has skipped the Closes behind it.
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

  /** Injects a query into the client's open transaction, without a Sync. After an error, the server skips to the next Sync. */
  *ask(sql: string): PgSteps<PgRequest> {
    const request = this.sendOwn(sql);
    yield* this.drain();
    // A cancel request can also hit the Close behind it.
    request.error ??= this.session.requests.skipsAfter;
    return request;
  }

  /** Injects a statement and a Sync, which commits it unless a transaction block is open. */
  *run(sql: string, view: 'hidden' | 'commit' = 'hidden'): PgSteps<PgRequest> {
    const request = this.sendOwn(sql, view);
    yield* this.finish(this.sendSync());
    return request;
  }

  /** Waits for the replies to the request. Unless they end with ReadyForQuery, the server sends them only after a Flush. */
  *finish(request: PgRequest): PgSteps<PgRequest> {
    if (!request.endsReady) this.toServer.add(flush);
    if (!request.isDone) yield () => request.isDone;
    return request;
  }

  /** Waits for the replies up to the last Sync or Query, or until the server wants the rows of a COPY. */
  *awaitReady(): PgSteps {
    const { requests } = this.session;
    if (requests.readyCount > 0) yield () => requests.readyCount === 0 || requests.isCopying;
  }

  /** Waits for all replies. False if the server would not run a statement now: it skips after an error, or awaits COPY data. */
  *drain(): PgSteps<boolean> {
    const { requests } = this.session;
    if (requests.first !== undefined && !requests.isCopying) {
      this.toServer.add(flush);
      yield () => requests.first === undefined || requests.isCopying;
    }
    return !requests.isCopying && requests.skipsAfter === null;
  }

  /**
   * Runs `start`, which sends the request that commits. A trap can drop that request or its reply; then this never returns.
   * `commit` is null if the transaction has written nothing. Returns false if the server has sent an error.
   */
  *commit(commit: Commit | null, start: () => PgSteps<PgRequest>): PgSteps<boolean> {
    if (commit === null) return (yield* start()).error === null;
    this.flush();
    const pending = this.host.beginCommit(commit);
    if (pending === null) return yield* this.#stop();

    this.#pending = pending;
    // A procedure (`isOpaque`) may run for long and report its progress in notices, so those are not held back.
    this.replies.hold(commit.isOpaque ? 'results' : 'all');
    const { error } = yield* start();
    this.#pending = null;
    this.flush();

    if (error !== null) pending.fail();
    else if (!pending.succeed()) return yield* this.#stop();
    this.replies.release();
    return error === null;
  }

  /** Gives the client the error of an injected query. It may take the place of the reply to the client's own message. */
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

  /** Forwards all that it holds, before the proxy stops parsing this connection. */
  giveUp(restOfServer?: Uint8Array): void {
    this.#pending?.fail();
    if (this.unsent !== null) this.toServer.add(this.unsent);
    this.replies.giveUp(restOfServer);
  }

  /** Suspends the steps for good after a trap has fired. */
  *#stop(): PgSteps<never> {
    this.isOver = true;
    for (;;) yield () => false;
  }
}
