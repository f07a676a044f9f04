/**
 * Relays one connection to Redis or a built-in node through the proxy (the `host`), and finds its commits, so that a fault
 * can hit one. This file moves the bytes; `RequestJudge` decides whether a command may pass.
 *
 * No command is buffered whole. A server runs no incomplete command, so of `SET x <1 MB>` only the last chunk waits while the
 * host decides whether to drop the request. The first two bytes of the reply, `+O` or `-E`, then tell whether it has committed.
 *
 * A *question* is a `COMMAND INFO` that the proxy injects for an unknown command; its reply is hidden. If replies no longer
 * match commands one to one, the conversation *steps aside*: it gives the reason, and all further bytes pass unread.
 */
import { assert } from '../../lib/assert.ts';
import { Fifo } from '../../lib/fifo.ts';
import type { Conversation, ConversationHost } from '../conversation.ts';
import { readLatin1 } from '../latin1.ts';
import { isErrorHead, ReplyScanner } from './reply-scanner.ts';
import { RequestJudge, type RequestVerdict } from './request-judge.ts';
import { RequestScanner, type RequestStop } from './request-scanner.ts';
import type { ScriptNames } from './script-names.ts';
import { RespSession } from './session.ts';

/** Consecutive ordinary commands await their replies as one entry, so only a client that never reads reaches this. */
const maxAwaited = 20_000;

export class RespConversation implements Conversation {
  readonly #host: ConversationHost;
  readonly #request = new RequestScanner();
  readonly #reply = new ReplyScanner();
  readonly #session: RespSession;
  readonly #judge: RequestJudge;
  #isOver = false;

  /** The client's chunks that have not passed whole. */
  readonly #chunks = new Fifo<Uint8Array>();
  #backlogBytes = 0;
  /** Offsets in the first chunk: up to where it has been sent, may be sent, and has been scanned. */
  #sent = 0;
  #approved = 0;
  #scanned = 0;
  /** The start of the current command from earlier chunks, which waits for its name, because a question may go first. */
  #commandStart: Uint8Array[] = [];
  /** The server has no byte of the current command yet. */
  #isCommandUnsent = true;
  /** The stop of the scanner at which the current command waits. */
  #waitsAt: RequestStop | null = null;

  /** The first byte of a reply, if the second is needed to judge it. */
  #replyStart: Uint8Array | null = null;
  /** `#judgeReply` has seen the start of the current reply, for a commit or a question. */
  #isReplyJudged = false;
  #isReplyHidden = false;

  /** The bytes of each side that have come, less those that have passed or were hidden. Only assertions use them. */
  #owedToServer = 0;
  #owedToClient = 0;

  constructor(host: ConversationHost, scripts: ScriptNames) {
    this.#host = host;
    this.#session = new RespSession(scripts, host);
    this.#judge = new RequestJudge(host, this.#request, this.#session, scripts);
  }

  get backlogBytes(): number {
    return this.#backlogBytes;
  }

  /** False during a BLPOP: the server must see the client's FIN, or it would pop an item for a client that has gone. */
  get isBusy(): boolean {
    return !this.#isOver && this.#waitsAt !== null && !this.#session.isBlocked;
  }

  get isInBatch(): boolean {
    return this.#session.transaction !== null;
  }

  fromClient(bytes: Uint8Array): void {
    if (this.#isOver || bytes.length === 0) return;
    this.#chunks.push(bytes);
    this.#backlogBytes += bytes.length;
    this.#owedToServer += bytes.length;
    this.#passRequests();
    this.#assertBalance();
  }

  fromServer(chunk: Uint8Array): void {
    if (this.#isOver) return;
    const bytes = this.#replyStart === null ? chunk : Uint8Array.from([...this.#replyStart, ...chunk]);
    this.#replyStart = null;
    this.#owedToClient += chunk.length;
    this.#passReplies(bytes);
    if (this.#waitsAt !== null) this.#passRequests();
    this.#assertBalance();
  }

  serverEnded(): void {
    if (!this.#isOver && this.#replyStart !== null) this.#toClient(this.#replyStart);
    this.#end();
  }

  #assertBalance(): void {
    if (this.#isOver) return;
    let waiting = this.#backlogBytes - this.#sent;
    for (const part of this.#commandStart) waiting += part.length;
    assert(this.#owedToServer === waiting, 'each byte of the client passes once, or still waits');
    assert(
      this.#owedToClient === (this.#replyStart?.length ?? 0),
      'each byte of the server passes once, or answers a question',
    );
  }

  #toServer(bytes: Uint8Array): void {
    this.#owedToServer -= bytes.length;
    this.#host.toServer(bytes);
  }

  #toClient(bytes: Uint8Array): void {
    this.#owedToClient -= bytes.length;
    this.#host.toClient(bytes);
  }

  /** Scans the client's chunks from stop to stop (a command's name, its end, or the chunk's end), until a verdict is not `pass`. */
  #passRequests(): void {
    for (let bytes = this.#chunks.first; bytes !== undefined; bytes = this.#chunks.first) {
      const stop = this.#waitsAt ?? this.#request.scan(bytes, this.#scanned);
      this.#scanned = this.#request.offset;
      const verdict = this.#judgeStop(stop);
      this.#waitsAt = verdict === 'wait' ? stop : null;
      if (verdict === 'wait') return this.#sendApproved(bytes);
      if (verdict === 'trapped') return this.#end();
      if (verdict !== 'pass') return this.#stepAside(verdict.leave);
      if (stop === 'more') this.#finishChunk(bytes);
      else if (stop !== 'name') {
        this.#approveScanned();
        this.#isCommandUnsent = true;
      }
    }
  }

  #judgeStop(stop: RequestStop): RequestVerdict {
    if (stop === 'name') return this.#judge.judgeName(this.#isCommandUnsent);
    if (stop === 'more') return 'pass';
    // Blank lines and garbage also wait behind a commit, and behind a question, whose reply must stay hidden.
    if (this.#judge.mustWait) return 'wait';
    if (stop === 'blank') return 'pass';
    if (stop === 'garbage') return { leave: 'a client speaks TLS, or another protocol than RESP' };
    if (this.#session.awaitedCount >= maxAwaited)
      return { leave: 'a client has too many unanswered commands' };
    assert(this.#sent < this.#scanned, 'the last byte of a command waits for its verdict');
    return this.#judge.judgeCommand();
  }

  /** The chunk has ended between commands or inside one. The start of a command passes, unless a question may have to precede it. */
  #finishChunk(bytes: Uint8Array): void {
    if (this.#approved < bytes.length) {
      if (this.#request.isBeforeName && (this.#host.wantsCommits || this.#session.isDeciding)) {
        this.#commandStart.push(bytes.subarray(this.#approved));
      } else {
        this.#approveScanned();
        this.#isCommandUnsent = false;
      }
    }
    this.#sendApproved(bytes);
    this.#chunks.shift();
    this.#backlogBytes -= bytes.length;
    this.#sent = this.#approved = this.#scanned = 0;
  }

  #approveScanned(): void {
    this.#approved = this.#scanned;
    if (this.#commandStart.length > 0) for (const part of this.#commandStart.splice(0)) this.#toServer(part);
  }

  #sendApproved(bytes: Uint8Array): void {
    assert(
      this.#sent <= this.#approved && this.#approved <= bytes.length,
      'the bytes of the client pass in order',
    );
    if (this.#approved > this.#sent) this.#toServer(cutBytes(bytes, this.#sent, this.#approved));
    this.#sent = this.#approved;
  }

  #passReplies(bytes: Uint8Array): void {
    const reply = this.#reply;
    let sent = 0;
    const sendUpTo = (end: number): void => {
      if (this.#isReplyHidden) this.#owedToClient -= end - sent;
      else if (end > sent) this.#toClient(cutBytes(bytes, sent, end));
      sent = end;
    };
    for (let at = 0; at < bytes.length; at = reply.offset) {
      const { next } = this.#session;
      // A push message of RESP3 is no reply to a command.
      if (reply.isBetweenReplies && this.#needsVerdict() && bytes[at] !== pushByte) {
        sendUpTo(at);
        if (at + 1 === bytes.length) {
          this.#replyStart = bytes.subarray(at);
          return;
        }
        if (!this.#judgeReply(readLatin1(bytes, at, at + 2))) return this.#end();
      }

      const stop = reply.scan(bytes, at);
      if (stop === 'garbage' || (stop === 'end' && !this.#takeReply())) {
        sendUpTo(reply.offset);
        this.#isReplyHidden = false;
        sendUpTo(bytes.length);
        return this.#stepAside('a server has sent a reply that replab cannot match to a command');
      }

      if (stop === 'end' && this.#isReplyHidden) {
        assert(next?.type === 'question', 'only the answer to a question is hidden');
        this.#judge.learn(next.name, reply);
        sendUpTo(reply.offset);
        this.#isReplyHidden = false;
      }
    }
    sendUpTo(bytes.length);
  }

  /**
   * Gives a complete reply to the session. False if no command explains it. That includes a reply that would settle a
   * commit or a question although `#judgeReply` has not seen its start: it began before that request was sent.
   */
  #takeReply(): boolean {
    const session = this.#session;
    const wasDeciding = session.isDeciding;
    const wasJudged = this.#isReplyJudged;
    this.#isReplyJudged = false;
    if (!session.takeReply(this.#reply)) return false;
    const hasDecided = wasDeciding && !session.isDeciding;
    return wasJudged === hasDecided;
  }

  /** The next reply belongs to a commit, a question or a blocking pop, so its start must be seen before it passes. */
  #needsVerdict(): boolean {
    const session = this.#session;
    return (
      session.isDeciding ||
      (session.next?.type === 'blocking-pop' && this.#host.wantsCommits && session.canWrite)
    );
  }

  /** Two bytes of a reply tell whether its command has written. False if a trap takes the reply. */
  #judgeReply(start: string): boolean {
    const { next } = this.#session;
    this.#isReplyJudged = this.#session.isDeciding;
    this.#isReplyHidden = next?.type === 'question';
    // A null or an empty list: there was nothing to pop, or WATCH has stopped the transaction.
    const isEmpty = /^(?:_|[$*]-|[*~%]0)/.test(start);
    if (next?.type === 'commit') {
      if (!isErrorHead(start) && !(isEmpty && next.failsIfEmpty)) return next.pending.succeed();
      next.pending.fail();
    } else if (next?.type === 'blocking-pop' && !isErrorHead(start) && !isEmpty) {
      return this.#host.passBlocking(this.#session.describe([next.command]), 'reply');
    }
    return true;
  }

  #stepAside(reason: string | null): void {
    this.#approveScanned();
    for (let bytes = this.#chunks.shift(); bytes !== undefined; bytes = this.#chunks.shift()) {
      this.#approved = bytes.length;
      this.#sendApproved(bytes);
      this.#sent = 0;
    }
    if (this.#replyStart !== null) this.#toClient(this.#replyStart);
    assert(this.#owedToServer === 0 && this.#owedToClient === 0, 'a reader that steps aside keeps no byte');
    this.#end();
    this.#host.stepAside(reason);
  }

  #end(): void {
    this.#isOver = true;
    this.#backlogBytes = 0;
    while (this.#chunks.size > 0) this.#chunks.shift();
  }
}

const pushByte = 0x3e;

function cutBytes(bytes: Uint8Array, from: number, to: number): Uint8Array {
  return to - from === bytes.length ? bytes : bytes.subarray(from, to);
}
