/**
 * Tracks the state of a Redis connection (MULTI, SELECT, MONITOR, subscriptions), and matches each reply to its command.
 *
 * Replies carry no id, so a queue lists what is awaited. After `GET a`, `GET b` and `SELECT 1`, it has two `plain` replies
 * and a `select`; the database changes when the third reply reports success. The session is tracked from the first byte,
 * because a trap may be armed inside MULTI or during a BLPOP.
 */
import { assert } from '../../lib/assert.ts';
import { Fifo } from '../../lib/fifo.ts';
import type { Commit } from '../../model/commit.ts';
import type { ConversationHost, PendingCommit } from '../conversation.ts';
import type { ReplyScanner } from './reply-scanner.ts';
import type { ScriptNames } from './script-names.ts';
import { describeWrite, spellCommands, type WriteCommand } from './statement.ts';
import { RespSubscriptions } from './subscriptions.ts';
import { traceCommand } from './trace-command.ts';

const maxStatements = 100;

/** A command whose reply is still to come. */
export type AwaitedReply =
  /** Commands in a row whose replies say nothing that matters. */
  | { readonly type: 'plain'; count: number }
  | { readonly type: 'commit'; readonly pending: PendingCommit; readonly failsIfEmpty: boolean }
  | { readonly type: 'blocking-pop'; readonly command: WriteCommand }
  /** A `COMMAND INFO` that the proxy has injected. */
  | { readonly type: 'question'; readonly name: string }
  | { readonly type: 'multi'; readonly transaction: MultiBlock }
  | { readonly type: 'select'; readonly database: string }
  /** The server confirms each channel separately, and `names` counts them down. 0: an UNSUBSCRIBE from all. */
  | { readonly type: 'subscription'; readonly verb: string; names: number }
  | { readonly type: 'endless-read' | 'monitor' | 'reset' };

export interface MultiBlock {
  readonly writes: WriteCommand[];
  /** `asked`: the server may still refuse MULTI. `doomed`: it has refused a command, and so it will refuse EXEC. */
  state: 'asked' | 'open' | 'doomed';
}

export class RespSession {
  /** The transaction to which the client's next command belongs. */
  transaction: MultiBlock | null = null;
  readonly #scripts: ScriptNames;
  readonly #host: Pick<ConversationHost, 'trace'>;
  readonly #awaited = new Fifo<AwaitedReply>();
  #last: AwaitedReply | undefined;
  #blocking = 0;
  #database = '0';
  /** The database of a SELECT that the server has queued in a transaction. */
  #queuedDatabase: string | null = null;
  #subscriptions = new RespSubscriptions();
  #isMonitor = false;

  constructor(scripts: ScriptNames, host: Pick<ConversationHost, 'trace'>) {
    this.#host = host;
    this.#scripts = scripts;
  }

  get next(): AwaitedReply | undefined {
    return this.#awaited.first;
  }

  get awaitedCount(): number {
    return this.#awaited.size;
  }

  /** A commit or a question awaits its reply. It is then the only open command, and no other may be sent. */
  get isDeciding(): boolean {
    return travelsAlone(this.next);
  }

  /** A command such as BLPOP is open, whose reply may never come. */
  get isBlocked(): boolean {
    return this.#blocking > 0;
  }

  get canWrite(): boolean {
    return !this.#isMonitor && !this.#subscriptions.isListeningOnly;
  }

  expect(awaited: AwaitedReply): void {
    assert(!this.isDeciding, 'no command follows an open commit or question');
    assert(
      !travelsAlone(awaited) || this.#awaited.size === 0,
      'a commit or a question waits for all earlier replies',
    );
    if (mayBlock(awaited)) this.#blocking += 1;
    this.#awaited.push((this.#last = awaited));
  }

  expectPlain(): void {
    if (this.#last?.type === 'plain' && this.#last.count > 0) this.#last.count += 1;
    else this.expect({ type: 'plain', count: 1 });
  }

  /** Adds a write to the open transaction. A long one keeps only its first writes. */
  queue(command: WriteCommand): void {
    const { writes } = this.transaction!;
    if (writes.length < maxStatements) writes.push(command);
  }

  /** Returns the writes of the transaction. A MULTI that still awaits its reply must not keep them in memory. */
  endTransaction(): readonly WriteCommand[] {
    const writes = this.transaction?.writes.splice(0) ?? [];
    this.transaction = null;
    return writes;
  }

  /** The commit of one write, or of the writes of a transaction. */
  describe(writes: readonly WriteCommand[]): Commit {
    const texts = writes.map((write) => describeWrite(write, this.#scripts));
    const database = this.#queuedDatabase ?? this.#database;
    return {
      ...texts[0]!,
      statements: [...new Set(texts.map(({ statement }) => statement))],
      tables: [],
      ...(this.#host.trace && {
        writes: writes.map((write, at) => traceCommand(write, texts[at]!.pattern)),
        spelledWrites: spellCommands(writes),
      }),
      ...(database !== '0' && { database }),
      ...(writes.every(({ isOpaque }) => isOpaque) && { isOpaque: true }),
      ...(writes[0]!.isBlocking && { isBlocking: true }),
    };
  }

  /** Takes a complete reply or message. False if no command explains it. */
  takeReply(reply: ReplyScanner): boolean {
    const { next } = this;
    if (next?.type === 'subscription' && reply.firstItem === next.verb) {
      const remaining = this.#subscriptions.confirm(reply);
      const isLastConfirmation = next.names === 0 ? remaining === 0 : next.names === 1;
      if (next.names !== 0) next.names -= 1;
      if (isLastConfirmation) this.#awaited.shift();
      return true;
    }

    // Published messages and the lines of MONITOR are replies to no command.
    if (this.#subscriptions.isMessage(reply) || (this.#isMonitor && /^\+\d/.test(reply.head))) return true;
    // A server that turns a client away sends an error unasked.
    if (next === undefined) return reply.isError;

    if (next.type === 'plain') next.count -= 1;
    if (next.type !== 'plain' || next.count === 0) this.#awaited.shift();
    if (mayBlock(next)) this.#blocking -= 1;
    assert(
      this.#blocking >= 0 && this.#blocking <= this.#awaited.size,
      'each blocked command awaits a reply',
    );
    if (this.#queuedDatabase !== null) this.#settleQueuedSelect(this.#queuedDatabase, reply);
    if (reply.isError) this.#takeRefusal(next, reply.head);
    else this.#takeSuccess(next, reply.head);
    return true;
  }

  /** A queued SELECT takes effect only if EXEC replies with a list. DISCARD, WATCH and a refused EXEC drop it. */
  #settleQueuedSelect(database: string, { head, isError }: ReplyScanner): void {
    const isTransactionOpen = isError ? !head.startsWith('-EXECABORT') : head.startsWith('+QUEUED');
    if (isTransactionOpen) return;
    if (/^\*\d/.test(head)) this.#database = database;
    this.#queuedDatabase = null;
  }

  #takeRefusal(awaited: AwaitedReply, head: string): void {
    // A built-in node refuses all commands up to EXEC. If Redis refuses MULTI, it runs them one by one.
    if (awaited.type === 'multi' && head.startsWith('-ERR MULTI is not'))
      awaited.transaction.state = 'doomed';
    else if (awaited.type === 'multi' && awaited.transaction === this.transaction) this.transaction = null;
    else if (
      this.transaction?.state === 'open' &&
      /^-(?:ERR unknown|ERR wrong|READONLY|NOPERM|OOM)/.test(head)
    ) {
      this.transaction.state = 'doomed';
    }
  }

  #takeSuccess(awaited: AwaitedReply, head: string): void {
    if (awaited.type === 'multi') awaited.transaction.state = 'open';
    else if (awaited.type === 'select' && head.startsWith('+QUEUED')) this.#queuedDatabase = awaited.database;
    else if (awaited.type === 'select') this.#database = awaited.database;
    else if (awaited.type === 'monitor') this.#isMonitor = true;
    else if (awaited.type === 'reset') {
      this.#database = '0';
      this.#isMonitor = false;
      this.#subscriptions = new RespSubscriptions();
    }
  }
}

function travelsAlone(awaited: AwaitedReply | undefined): boolean {
  return awaited?.type === 'commit' || awaited?.type === 'question';
}

function mayBlock({ type }: AwaitedReply): boolean {
  return type === 'blocking-pop' || type === 'endless-read';
}
