/**
 * Decides whether a client's current Redis command may go to the server, and tells the session which reply to expect.
 *
 * While a trap is armed, a commit travels alone: it waits for all earlier replies, and all later commands wait for its
 * reply. So of the pipeline `GET a`, `SET b 1`, `SET c 2`, each SET is sent only after the reply before it. Otherwise one
 * trap would take several writes.
 *
 * A command is judged twice: at its name, when the proxy may still inject a query about it, and at its last byte.
 */
import type { ConversationHost } from '../conversation.ts';
import { commandKinds, refineKind, type CommandKind } from './command-kinds.ts';
import { writeLatin1 } from '../latin1.ts';
import { hasOwnMark } from './own-mark.ts';
import type { ReplyScanner } from './reply-scanner.ts';
import type { RequestScanner } from './request-scanner.ts';
import type { ScriptNames } from './script-names.ts';
import type { RespSession } from './session.ts';
import { describeWrite, type WriteCommand } from './statement.ts';
import { traceCommand } from './trace-command.ts';

const maxLearnedNames = 1000;
/** The trace that `sweep` records leaves these out: they read no key, and some carry a password. */
const withoutData =
  /^(?:ACL|AUTH|CLUSTER|COMMAND|CONFIG|ECHO|HELLO|INFO|PING|QUIT|ROLE|TIME|UNWATCH|RL\.(?:LAST|SESSION|SHARD|WHO))$/;

/**
 * `wait`: ask again after the next reply. `trapped`: a trap has taken the command. `leave`: stop parsing this connection,
 * with a reason for users, or with null if none of its commits count.
 */
export type RequestVerdict = 'pass' | 'wait' | 'trapped' | { readonly leave: string | null };

export class RequestJudge {
  readonly #host: ConversationHost;
  readonly #request: RequestScanner;
  readonly #session: RespSession;
  readonly #scripts: ScriptNames;
  /** What the server has said about commands that are not in the table, such as those of modules. */
  readonly #learned = new Map<string, CommandKind>();
  #isFirst = true;
  /** The last command was CLIENT CACHING. It applies to the next one, so the proxy must not inject a query between them. */
  #isAfterPrefix = false;

  constructor(host: ConversationHost, request: RequestScanner, session: RespSession, scripts: ScriptNames) {
    this.#host = host;
    this.#request = request;
    this.#session = session;
    this.#scripts = scripts;
  }

  /** A trap may take the next reply, so nothing may go to the server before it. */
  get mustWait(): boolean {
    return this.#session.isDeciding || (this.#session.isBlocked && this.#host.wantsCommits);
  }

  /**
   * Before the first use of an unknown command, this injects `COMMAND INFO`. Where it cannot, as inside MULTI, the command
   * counts as a script does. `isUnsent`: the server has no byte of the command yet.
   */
  judgeName(isUnsent: boolean): RequestVerdict {
    const { name } = this.#request;
    const session = this.#session;
    if (this.#isFirst && hasOwnMark(this.#request.word(0))) return { leave: null };
    this.#isFirst = false;
    this.#request.isTraced = Boolean(this.#host.trace);

    if (this.mustWait) return 'wait';
    if (!this.#host.wantsCommits) return 'pass';
    if (this.#findKind() !== undefined || !isUnsent || !this.#canAsk()) return 'pass';
    if (session.next !== undefined) return 'wait';
    if (session.transaction !== null || !session.canWrite) return 'pass';

    session.expect({ type: 'question', name });
    this.#host.toServer(writeLatin1(`*3\r\n$7\r\nCOMMAND\r\n$4\r\nINFO\r\n$${name.length}\r\n${name}\r\n`));
    return 'wait';
  }

  /** Takes the reply to `COMMAND INFO`. If the server does not tell, the command may write. */
  learn(name: string, { isError, hasWriteFlag }: ReplyScanner): void {
    this.#learned.set(name, isError ? 'script' : hasWriteFlag ? 'write' : 'read');
  }

  judgeCommand(): RequestVerdict {
    const { name, readArgs } = this.#request;
    const kind = refineKind(name, this.#findKind() ?? 'script', readArgs);
    this.#isAfterPrefix = name === 'CLIENT' && /^CACHING$/i.test(this.#request.word(1));

    if (kind === 'read') {
      // A read never becomes the statement of a commit. The trace gets its name in place of a pattern.
      if (!withoutData.test(name))
        this.#host.trace?.({
          type: 'sent',
          statement: traceCommand(this.#readWrite(kind), name, kind),
        });
      return this.#passPlain();
    }
    if (kind === 'endless-read') {
      this.#session.expect({ type: kind });
      return 'pass';
    }
    if (kind === 'session') return this.#judgeSessionCommand();

    const verdict = this.#judgeWrite(kind);
    if (verdict === 'pass' && this.#host.trace !== undefined) {
      const write = this.#readWrite(kind);
      this.#host.trace({
        type: 'sent',
        statement: traceCommand(write, describeWrite(write, this.#scripts).pattern),
      });
    }
    return verdict;
  }

  #findKind(): CommandKind | undefined {
    return commandKinds.get(this.#request.name) ?? this.#learned.get(this.#request.name);
  }

  #canAsk(): boolean {
    return (
      !this.#isAfterPrefix &&
      this.#learned.size < maxLearnedNames &&
      /^[\w.-]{1,64}$/.test(this.#request.name)
    );
  }

  #judgeWrite(kind: CommandKind): RequestVerdict {
    const { wantsCommits } = this.#host;
    const session = this.#session;
    if (session.transaction !== null) {
      // If the server refuses MULTI, this write runs by itself. So it waits for that reply.
      if (wantsCommits && session.transaction.state === 'asked') return 'wait';
      session.queue(this.#readWrite(kind));
      return this.#passPlain();
    }

    if (wantsCommits && session.next !== undefined) return 'wait';
    const isCommit = wantsCommits && session.canWrite;
    if (kind === 'blocking-pop') {
      // This is kept even without a trap, because one may be armed while the command waits.
      const command = this.#readWrite(kind);
      if (isCommit && !this.#host.passBlocking(session.describe([command]), 'request')) return 'trapped';
      session.expect({ type: 'blocking-pop', command });
      return 'pass';
    }

    // A write counts even if it changes nothing: `lose-request` cannot see the result, and `--nth` should choose the
    // same command for each kind of trap. A pop that finds nothing does not count, because idle workers keep polling.
    if (isCommit) return this.#commit([this.#readWrite(kind)], kind === 'pop');
    if (this.#request.name === 'EVAL') this.#scripts.learn(this.#request.wordBytes(1));
    return this.#passPlain();
  }

  #readWrite(kind: CommandKind): WriteCommand {
    const { name, argCount, readArgs } = this.#request;
    const args = [...readArgs()];
    if (name === 'EVAL' && argCount > 0) args[0] = this.#scripts.learn(this.#request.wordBytes(1));
    const isBlocking = kind === 'blocking-pop' && this.#session.transaction === null;
    return { name, args, argCount, isOpaque: kind === 'script', isBlocking };
  }

  /** `failsIfEmpty`: an empty reply means that nothing was written, as for a pop, or an EXEC that WATCH has stopped. */
  #commit(writes: readonly WriteCommand[], failsIfEmpty: boolean): RequestVerdict {
    const pending = this.#host.beginCommit(this.#session.describe(writes));
    if (pending === null) return 'trapped';
    this.#session.expect({ type: 'commit', pending, failsIfEmpty });
    return 'pass';
  }

  #judgeSessionCommand(): RequestVerdict {
    const request = this.#request;
    const session = this.#session;
    const { name, argCount } = request;
    const first = request.word(1).toUpperCase();
    switch (name) {
      case 'MULTI':
        if (session.transaction !== null) return this.#passPlain();
        session.transaction = { writes: [], state: 'asked' };
        session.expect({ type: 'multi', transaction: session.transaction });
        return 'pass';
      case 'EXEC':
        return this.#judgeExec();
      case 'DISCARD':
        if (argCount === 0) session.endTransaction();
        return this.#passPlain();
      case 'RESET':
        if (argCount === 0) session.endTransaction();
        session.expect({ type: 'reset' });
        return 'pass';
      case 'SELECT':
        if (!/^\d+$/.test(first)) return this.#passPlain();
        session.expect({ type: 'select', database: first });
        return 'pass';
      case 'CLIENT':
        if (first !== 'REPLY' || !/^(?:OFF|SKIP)$/i.test(request.word(2))) return this.#passPlain();
        return { leave: 'a client has switched replies off with CLIENT REPLY' };
      case 'SCRIPT':
        if (first === 'LOAD') this.#scripts.learn(request.wordBytes(2));
        return first === 'DEBUG' ? { leave: 'a client debugs a script' } : this.#passPlain();
      case 'PSYNC':
      case 'REPLCONF':
      case 'SYNC':
        // The client is a replica, or a tool that fetches a snapshot.
        return { leave: null };
      default:
        // What remains is MONITOR, and the commands that subscribe and unsubscribe.
        if (session.transaction !== null) return { leave: `a client uses ${name} inside MULTI` };
        if (name === 'MONITOR') session.expect({ type: 'monitor' });
        else session.expect({ type: 'subscription', verb: name.toLowerCase(), names: argCount });
        return 'pass';
    }
  }

  #judgeExec(): RequestVerdict {
    const { transaction, next } = this.#session;
    const isCommit = this.#host.wantsCommits && transaction !== null && transaction.writes.length > 0;
    if (isCommit && next !== undefined) return 'wait';
    const writes = this.#session.endTransaction();
    return isCommit && transaction.state === 'open' ? this.#commit(writes, true) : this.#passPlain();
  }

  #passPlain(): RequestVerdict {
    this.#session.expectPlain();
    return 'pass';
  }
}
