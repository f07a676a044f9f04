/**
 * Lets the proxy run its own SQL inside a client's MySQL session, unseen by the client, and report commits to traps.
 *
 * The code that does so is written as *steps*: generators that yield the request whose reply they need. For example,
 * `yield* exchange.ask('SHOW GRANTS')` sends the query, hides the reply from the client, and returns the request with its
 * `rows`. Meanwhile the client's next commands wait.
 */
import { assert } from '../../lib/assert.ts';
import type { Commit } from '../../model/commit.ts';
import type { ConversationHost, PendingCommit } from '../conversation.ts';
import { writeLatin1 } from '../latin1.ts';
import { MysqlPeer } from './packets.ts';
import { mysqlCommands } from './protocol.ts';
import { MysqlReplies } from './replies.ts';
import { MysqlRequest, type MysqlView } from './request.ts';
import { MysqlSession, type MysqlSchemaClock } from './session.ts';

/** Steps resume once the request that they have yielded `isDone`. */
export type MysqlSteps<T = void> = Generator<MysqlRequest, T, void>;

export class MysqlExchange {
  readonly host: ConversationHost;
  readonly client: MysqlPeer;
  readonly server: MysqlPeer;
  readonly session: MysqlSession;
  readonly replies: MysqlReplies;
  /** The reply to SHOW WARNINGS about the client's last statement, if a hidden one has cleared them. */
  savedWarnings: readonly Uint8Array[] | null = null;
  /** A trap has taken the connection, or it has ended. */
  isOver = false;
  readonly #wake: () => void;
  #pending: PendingCommit | null = null;

  /** `wake` lets the steps go on without new input. */
  constructor(host: ConversationHost, clock: MysqlSchemaClock, wake: () => void) {
    this.#wake = wake;
    this.host = host;
    this.client = new MysqlPeer((bytes) => host.toClient(bytes));
    this.server = new MysqlPeer((bytes) => host.toServer(bytes));
    this.session = new MysqlSession(clock);
    this.replies = new MysqlReplies(this.session, this.client);
  }

  send(request: MysqlRequest): MysqlRequest {
    assert(this.replies.current === undefined, 'the reader sends one command at a time');
    this.server.nextNumber = 0;
    this.server.send(request.payload);
    return this.replies.expect(request);
  }

  *run(request: MysqlRequest): MysqlSteps<MysqlRequest> {
    yield this.send(request);
    return request;
  }

  /** Runs a hidden statement of the proxy. `sql` must be ASCII. */
  ask(sql: string): MysqlSteps<MysqlRequest> {
    return this.run(this.buildQuery(sql, 'hidden'));
  }

  buildQuery(sql: string, view: MysqlView): MysqlRequest {
    const noAttributes = this.session.handshake.hasQueryAttributes ? '\0\u0001' : '';
    return new MysqlRequest(writeLatin1(String.fromCharCode(mysqlCommands.query) + noAttributes + sql), view);
  }

  /** Fetches the status flags, which an error packet lacks. Unlike a query, a ping leaves the session's warnings alone. */
  ping(): MysqlSteps<MysqlRequest> {
    return this.run(new MysqlRequest(Uint8Array.of(mysqlCommands.ping), 'hidden'));
  }

  /** Call it before sending a request that commits. It does not return if a trap takes the request. */
  *beginCommit(commit: Commit): MysqlSteps {
    this.flush();
    this.#pending = this.host.beginCommit(commit);
    if (this.#pending === null) yield* this.#stop();
  }

  /** Call it once the server has replied. It does not return if a trap takes the reply. */
  *settleCommit(hasSucceeded: boolean, gtid: string | null): MysqlSteps {
    const pending = this.#pending!;
    this.#pending = null;
    this.flush();
    if (!hasSucceeded) pending.fail();
    else if (!pending.succeed(gtid ?? undefined)) yield* this.#stop();
  }

  /** For a commit that was not predicted, and that only the server's reply has revealed. */
  *reportCommit(commit: Commit): MysqlSteps {
    if (this.host.wouldLoseRequest(commit))
      this.host.noteUnread(
        'a statement has committed although its text does not show a write, so its request could not be lost',
      );
    this.flush();
    if (!this.host.passBlocking(commit, 'reply')) yield* this.#stop();
  }

  /** Waits for the check for stale reads. `judge` returns true if it will call `resume` later. The yielded request is never sent. */
  *awaitVerdict(judge: (resume: () => void) => boolean): MysqlSteps {
    const verdict = new MysqlRequest(new Uint8Array(0), 'hidden');
    const waits = judge(() => {
      verdict.isDone = true;
      this.#wake();
    });
    if (waits) yield verdict;
  }

  release(): void {
    assert(this.#pending === null, 'the answer to a commit waits until the commit is settled');
    this.replies.release();
  }

  flush(): void {
    this.server.outbox.flush();
    this.client.outbox.flush();
  }

  /** Passes on all that it holds. */
  giveUp(): void {
    this.#pending?.fail();
    this.replies.release();
    this.client.giveUp(this.server);
    this.server.giveUp(this.client);
  }

  *#stop(): MysqlSteps<never> {
    this.isOver = true;
    for (;;) yield new MysqlRequest(new Uint8Array(0), 'hidden');
  }
}
