import { assert } from '../../lib/assert.ts';
import type { Commit } from '../../model/commit.ts';
import type { ConversationHost, PendingCommit } from '../conversation.ts';
import { writeLatin1 } from '../latin1.ts';
import { MysqlPeer } from './packets.ts';
import { mysqlCommands } from './protocol.ts';
import { MysqlReplies } from './replies.ts';
import { MysqlRequest, type MysqlView } from './request.ts';
import { MysqlSession, type MysqlSchemaClock } from './session.ts';

/** Work that waits for the server. It yields the request whose answer it needs. Meanwhile the client's next commands wait. */
export type MysqlSteps<T = void> = Generator<MysqlRequest, T, void>;

/** The means with which steps talk to the server in a client's session. */
export class MysqlExchange {
  readonly host: ConversationHost;
  readonly client: MysqlPeer;
  readonly server: MysqlPeer;
  readonly session: MysqlSession;
  readonly replies: MysqlReplies;
  /** The answer to SHOW WARNINGS about the client's last statement, if a hidden one has cleared them. */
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

  /** Runs a statement of the reader, which has only ASCII. */
  ask(sql: string): MysqlSteps<MysqlRequest> {
    return this.run(this.buildQuery(sql, 'hidden'));
  }

  buildQuery(sql: string, view: MysqlView): MysqlRequest {
    const noAttributes = this.session.handshake.hasQueryAttributes ? '\0\u0001' : '';
    return new MysqlRequest(writeLatin1(String.fromCharCode(mysqlCommands.query) + noAttributes + sql), view);
  }

  /** Learns the status, which an error does not have. The warnings of the session stay. */
  ping(): MysqlSteps<MysqlRequest> {
    return this.run(new MysqlRequest(Uint8Array.of(mysqlCommands.ping), 'hidden'));
  }

  /** Does not return if a trap takes the request. */
  *beginCommit(commit: Commit): MysqlSteps {
    this.flush();
    this.#pending = this.host.beginCommit(commit);
    if (this.#pending === null) yield* this.#stop();
  }

  /** Does not return if a trap takes the answer. */
  *settleCommit(hasSucceeded: boolean, gtid: string | null): MysqlSteps {
    const pending = this.#pending!;
    this.#pending = null;
    this.flush();
    if (!hasSucceeded) pending.fail();
    else if (!pending.succeed(gtid ?? undefined)) yield* this.#stop();
  }

  /** For a commit that only its answer has shown. */
  *reportCommit(commit: Commit): MysqlSteps {
    if (this.host.wouldLoseRequest(commit))
      this.host.noteUnread(
        'a statement has committed although its text does not show a write, so its request could not be lost',
      );
    this.flush();
    if (!this.host.passBlocking(commit, 'reply')) yield* this.#stop();
  }

  /** `judge` is as `ReadWatch.judge`. */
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
