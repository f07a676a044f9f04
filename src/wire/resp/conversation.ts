import { assert } from '../../lib/assert.ts';
import { Fifo } from '../../lib/fifo.ts';
import type { Conversation, ConversationHost } from '../conversation.ts';
import { readLatin1 } from '../latin1.ts';
import { isErrorHead, ReplyScanner } from './reply-scanner.ts';
import { RequestJudge, type RequestVerdict } from './request-judge.ts';
import { RequestScanner, type RequestStop } from './request-scanner.ts';
import type { ScriptNames } from './script-names.ts';
import { RespSession } from './session.ts';

/** Consecutive plain commands count as one, so only a client that never reads its replies comes near this. */
const maxAwaited = 20_000;

/** Finds the commits on a connection to Redis or to a built-in node. The README of this folder has the rules. */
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
  #cleared = 0;
  #scanned = 0;
  /** The start of the current command from earlier chunks, which waits for its name, because a question may go first. */
  #commandStart: Uint8Array[] = [];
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

  /** A blocked server must see the FIN, or it would pop an item for a client that has gone. */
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

  #passRequests(): void {
    for (let bytes = this.#chunks.first; bytes !== undefined; bytes = this.#chunks.first) {
      const stop = this.#waitsAt ?? this.#request.scan(bytes, this.#scanned);
      this.#scanned = this.#request.offset;
      const verdict = this.#judgeStop(stop);
      this.#waitsAt = verdict === 'wait' ? stop : null;
      if (verdict === 'wait') return this.#sendCleared(bytes);
      if (verdict === 'trapped') return this.#end();
      if (verdict !== 'pass') return this.#leave(verdict.leave);
      if (stop === 'more') this.#finishChunk(bytes);
      else if (stop !== 'name') {
        this.#clearScanned();
        this.#isCommandUnsent = true;
      }
    }
  }

  #judgeStop(stop: RequestStop): RequestVerdict {
    if (stop === 'name') return this.#judge.judgeName(this.#isCommandUnsent);
    if (stop === 'more') return 'pass';
    // Blank lines and garbage also wait behind a commit, and behind a question, whose answer must stay hidden.
    if (this.#judge.mustWait) return 'wait';
    if (stop === 'blank') return 'pass';
    if (stop === 'garbage') return { leave: 'a client speaks TLS, or another protocol than RESP' };
    if (this.#session.awaitedCount >= maxAwaited)
      return { leave: 'a client has too many unanswered commands' };
    assert(this.#sent < this.#scanned, 'the last byte of a command waits for its verdict');
    return this.#judge.judgeCommand();
  }

  /** The server runs no incomplete command, so a part of one may pass before the verdict. */
  #finishChunk(bytes: Uint8Array): void {
    if (this.#cleared < bytes.length) {
      if (this.#request.isBeforeName && (this.#host.wantsCommits || this.#session.isDeciding)) {
        this.#commandStart.push(bytes.subarray(this.#cleared));
      } else {
        this.#clearScanned();
        this.#isCommandUnsent = false;
      }
    }
    this.#sendCleared(bytes);
    this.#chunks.shift();
    this.#backlogBytes -= bytes.length;
    this.#sent = this.#cleared = this.#scanned = 0;
  }

  #clearScanned(): void {
    this.#cleared = this.#scanned;
    if (this.#commandStart.length > 0) for (const part of this.#commandStart.splice(0)) this.#toServer(part);
  }

  #sendCleared(bytes: Uint8Array): void {
    assert(
      this.#sent <= this.#cleared && this.#cleared <= bytes.length,
      'the bytes of the client pass in order',
    );
    if (this.#cleared > this.#sent) this.#toServer(cutBytes(bytes, this.#sent, this.#cleared));
    this.#sent = this.#cleared;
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
        return this.#leave('a server has sent a reply that replab cannot match to a command');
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
   * False if no command explains the reply. A commit or a question needs the very reply that was judged for it: one that had
   * begun earlier is no answer.
   */
  #takeReply(): boolean {
    const session = this.#session;
    const wasDeciding = session.isDeciding;
    const wasJudged = this.#isReplyJudged;
    this.#isReplyJudged = false;
    return session.takeReply(this.#reply) && wasJudged === (wasDeciding && !session.isDeciding);
  }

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

  #leave(reason: string | null): void {
    this.#clearScanned();
    for (let bytes = this.#chunks.shift(); bytes !== undefined; bytes = this.#chunks.shift()) {
      this.#cleared = bytes.length;
      this.#sendCleared(bytes);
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
