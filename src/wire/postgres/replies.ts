import { assert } from '../../lib/assert.ts';
import { ByteBuffer, type ByteOutbox } from '../buffers.ts';
import { maxPgGathered, PgFrames } from './frames.ts';
import { readPgDataRow, readPgField, shiftPgPosition } from './messages.ts';
import type { PgRequest } from './requests.ts';
import type { PgSessionState } from './session.ts';

/** Sees the bytes of the replies to the client's own requests as they arrive. `isEnd`: they end a message. */
export type PgReplyListener = (request: PgRequest, type: string, bytes: Uint8Array, isEnd: boolean) => void;

/** The server itself sends a result in pieces of 8 KiB before it commits, so a long one need not wait. */
const maxHeld = 65_536;
const maxKept = 4096;

/** Takes the bytes of the server, and passes, holds or hides each reply. */
export class PgReplies {
  readonly frames = new PgFrames();
  listener: PgReplyListener | null = null;
  /** A reply fits no request, or has an impossible length. */
  isLost = false;
  readonly #session: PgSessionState;
  readonly #out: ByteOutbox;
  #route: 'pass' | 'gather' | 'drop' = 'pass';
  /** The current message answers a hidden request. */
  #isHidden = false;
  #holding: 'no' | 'results' | 'outcome' | 'all' = 'no';
  readonly #held = new ByteBuffer();
  #holdsNotice = false;
  #overflows = false;
  /** The last result of an `uncommitted` request. */
  #uncommitted: Uint8Array | null = null;
  #hiddenBytes = 0;

  constructor(session: PgSessionState, out: ByteOutbox) {
    this.#session = session;
    this.#out = out;
  }

  /** Holds replies until `release`. With `results`, a notice takes them along, as it does at the server. `outcome` also holds an error. */
  hold(what: 'results' | 'outcome' | 'all'): void {
    this.#holding = what;
  }

  release(): void {
    this.#passHeld();
    this.#holding = 'no';
    this.#overflows = false;
    this.#uncommitted = null;
    this.#hiddenBytes = 0;
  }

  /** Without the proxy's Flush, a server that dies in silence would not have sent the held results. */
  end(): void {
    if (this.#holdsNotice) this.#passHeld();
  }

  /** `rest`: the bytes of the server that `read` has not got. */
  giveUp(rest?: Uint8Array): void {
    this.release();
    if (this.#route === 'gather') this.#out.add(this.frames.kept.take());
    if (rest !== undefined) this.#out.add(rest);
  }

  /** Sends a whole message to the client, behind all that is held. */
  show(message: Uint8Array): void {
    assert(this.frames.isBetween, 'the client gets a message of the reader only between two of the server');
    this.#send(message, 0, message.length);
  }

  /** Passes a part of the current message on. */
  #pass(bytes: Uint8Array, from = 0, to = bytes.length): void {
    assert(!this.#isHidden, 'the reply to a hidden request does not pass');
    this.#send(bytes, from, to);
  }

  #send(bytes: Uint8Array, from: number, to: number): void {
    if (this.#holding === 'no' || this.#overflows) return this.#out.add(bytes, from, to);
    this.#held.add(bytes, from, to);
    this.#overflows = this.#held.length > maxHeld;
    if (this.#overflows) this.#passHeld();
  }

  showUncommitted(): void {
    if (this.#uncommitted !== null) this.show(this.#uncommitted);
    this.#uncommitted = null;
  }

  /** Reads at most one message, and returns where it has stopped. */
  read(chunk: Uint8Array, from: number): number {
    const { frames } = this;
    const request = this.#session.requests.first;
    if (frames.isBetween) this.#begin(String.fromCharCode(chunk[from]!), request);
    const to = frames.read(chunk, from);
    if (this.#route === 'pass') this.#pass(chunk, from, to);
    else if (this.#route === 'gather' && frames.size > maxPgGathered) {
      this.#route = request?.view === 'hidden' ? 'drop' : 'pass';
      if (this.#route === 'pass') this.#pass(frames.kept.peek());
    }
    if (
      this.listener !== null &&
      request !== undefined &&
      request.view !== 'hidden' &&
      request.view !== 'commit'
    )
      this.listener(request, frames.type, chunk.subarray(from, to), frames.isBetween);
    if (frames.isBroken) this.isLost = true;
    else if (frames.isBetween && (frames.type !== 'D' || this.#route !== 'pass'))
      this.#finish(frames.type, frames.kept.take(), request);
    return to;
  }

  #begin(type: string, request: PgRequest | undefined): void {
    this.#route = chooseRoute(type, request);
    this.#isHidden = request?.view === 'hidden' && !isUnasked(type);
    if (request?.view === 'uncommitted' && !'ZSAN'.includes(type)) this.showUncommitted();
    // The end of a result waits even if its rows could not.
    if (
      (this.#overflows || this.#held.length > maxHeld / 2) &&
      'CsV'.includes(type) &&
      request?.view !== 'hidden'
    ) {
      this.#passHeld();
      this.#overflows = false;
    }
    const isRead = 'CZSEt'.includes(type);
    this.frames.begin(type, this.#route === 'gather' ? maxPgGathered : isRead ? maxKept : 0);
  }

  #finish(type: string, message: Uint8Array, request: PgRequest | undefined): void {
    // Such an error answers no request: the outcome of a commit stays unknown.
    if (type === 'E' && /^(?:FATAL|PANIC)$/.test(readPgField(message, 'V') ?? '')) {
      if (this.#route === 'gather') this.show(message);
      return this.#passHeld();
    }
    if (this.#route === 'gather') this.#useGathered(type, message, request!);
    if (type === 'C' && request?.view === 'commit') this.showUncommitted();
    if (this.#holding !== 'no' && request?.view !== 'hidden') {
      this.#holdsNotice ||= type === 'N';
      const isUrgent = type === 'E' ? this.#holding !== 'outcome' : type === 'N' && this.#holding !== 'all';
      if (type === 'G' || isUrgent) this.#passHeld();
    }
    this.isLost = !this.#session.noteReply(type, message);
  }

  #useGathered(type: string, message: Uint8Array, request: PgRequest): void {
    if (type === 'C' || type === 'V') this.#uncommitted = message;
    else if (request.view !== 'hidden') this.#pass(shiftPgPosition(message, request.shift));
    else if (type === 'D' && (this.#hiddenBytes += message.length + 64) <= maxPgGathered)
      request.rows.push(readPgDataRow(message, this.#session.lexing.encoding));
  }

  #passHeld(): void {
    this.#out.add(this.#held.take());
    this.#holdsNotice = false;
  }
}

/** Notifications and changes of settings belong to no request. */
function isUnasked(type: string): boolean {
  return type === 'A' || type === 'S';
}

function chooseRoute(type: string, request: PgRequest | undefined): 'pass' | 'gather' | 'drop' {
  if (request === undefined || request.view === 'whole' || isUnasked(type)) return 'pass';
  const { view, shift, index, sql } = request;
  if (view === 'hidden') return type === 'D' || type === 'E' ? 'gather' : 'drop';
  if (type === 'E' || type === 'N') return shift > 0 ? 'gather' : 'pass';
  if (view === 'commit' || type === 'Z') return 'drop';
  const isLast = type === 'V' || (type === 'C' && index + 1 >= (sql?.statements.length ?? 0));
  return view === 'uncommitted' && isLast ? 'gather' : 'pass';
}
