/**
 * Passes, holds or hides each message of a PostgreSQL server, so that the client does not notice the proxy's own queries.
 *
 * For example, the proxy runs a client's INSERT between a hidden BEGIN and COMMIT. The replies to those two are dropped,
 * and `INSERT 0 1` waits until the COMMIT has succeeded, because a deferred constraint can still fail. Each message belongs
 * to the oldest open request, whose `view` decides (see `chooseRoute`). The types of messages are:
 *
 *     C CommandComplete   D DataRow   E ErrorResponse   N NoticeResponse    Z ReadyForQuery          G CopyInResponse
 *     s PortalSuspended   A NotificationResponse        S ParameterStatus   V FunctionCallResponse   t ParameterDescription
 */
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
/** So many bytes are copied of a message whose content the session needs. */
const maxKept = 4096;

export class PgReplies {
  readonly frames = new PgFrames();
  listener: PgReplyListener | null = null;
  /** A reply fits no request, or has an impossible length. */
  isLost = false;
  readonly #session: PgSessionState;
  readonly #out: ByteOutbox;
  /** What becomes of the current message. `gather`: it is buffered whole, to be read or changed. */
  #route: 'pass' | 'gather' | 'drop' = 'pass';
  /** The current message answers a hidden request. */
  #isHidden = false;
  #holding: 'no' | 'results' | 'outcome' | 'all' = 'no';
  readonly #held = new ByteBuffer();
  #holdsNotice = false;
  /** The current result exceeded `maxHeld`, so its further rows pass at once. */
  #overflows = false;
  /** The last result of a request that runs inside a hidden transaction, until that has committed. */
  #uncommitted: Uint8Array | null = null;
  #hiddenBytes = 0;

  constructor(session: PgSessionState, out: ByteOutbox) {
    this.#session = session;
    this.#out = out;
  }

  /**
   * Holds replies until `release`. They leave early only where the server itself would flush them: at CopyInResponse, in a
   * long result, at an error (unless `what` is `outcome`), and at a notice (unless `what` is `all`).
   */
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

  /** The server has closed. Without the proxy, the client would have got the held results only if a notice had flushed them. */
  end(): void {
    if (this.#holdsNotice) this.#passHeld();
  }

  /** Forwards all that it holds. `rest`: the bytes of the server that `read` has not got. */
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

    const isClientRequest = request !== undefined && request.view !== 'hidden' && request.view !== 'commit';
    if (isClientRequest) this.listener?.(request, frames.type, chunk.subarray(from, to), frames.isBetween);

    const isPassedRow = frames.type === 'D' && this.#route === 'pass';
    if (frames.isBroken) this.isLost = true;
    else if (frames.isBetween && !isPassedRow) this.#finish(frames.type, frames.kept.take(), request);
    return to;
  }

  #begin(type: string, request: PgRequest | undefined): void {
    this.#route = chooseRoute(type, request);
    this.#isHidden = request?.view === 'hidden' && !isUnasked(type);
    // Another result or an error follows, so the result that has waited was not the last.
    if (request?.view === 'uncommitted' && !'ZSAN'.includes(type)) this.showUncommitted();

    // The end of a long result waits even if its rows could not. So the rows leave now, and holding begins anew.
    const isLong = this.#overflows || this.#held.length > maxHeld / 2;
    if (isLong && 'CsV'.includes(type) && request?.view !== 'hidden') {
      this.#passHeld();
      this.#overflows = false;
    }

    const isParsed = 'CZSEt'.includes(type);
    this.frames.begin(type, this.#route === 'gather' ? maxPgGathered : isParsed ? maxKept : 0);
  }

  #finish(type: string, message: Uint8Array, request: PgRequest | undefined): void {
    // A fatal error is the reply to no request: the outcome of a commit stays unknown.
    if (type === 'E' && /^(?:FATAL|PANIC)$/.test(readPgField(message, 'V') ?? '')) {
      if (this.#route === 'gather') this.show(message);
      return this.#passHeld();
    }

    if (this.#route === 'gather') this.#useGathered(type, message, request!);
    if (type === 'C' && request?.view === 'commit') this.showUncommitted();
    if (this.#holding !== 'no' && request?.view !== 'hidden') {
      this.#holdsNotice ||= type === 'N';
      const flushes = type === 'E' ? this.#holding !== 'outcome' : type === 'N' && this.#holding !== 'all';
      if (type === 'G' || flushes) this.#passHeld();
    }

    this.isLost = !this.#session.noteReply(type, message);
  }

  /** A gathered message is a result that waits for its COMMIT, an error or notice whose position shifts, or a hidden row. */
  #useGathered(type: string, message: Uint8Array, request: PgRequest): void {
    if (type === 'C' || type === 'V') this.#uncommitted = message;
    else if (request.view !== 'hidden') this.#pass(shiftPgPosition(message, request.shift));
    else if (type === 'D') {
      this.#hiddenBytes += message.length + 64;
      if (this.#hiddenBytes <= maxPgGathered)
        request.rows.push(readPgDataRow(message, this.#session.lexing.encoding));
    }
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

/**
 * The views: the client gets `whole` replies, or none of a `hidden` request. For a `part` of its query it gets all but
 * ReadyForQuery. If that part is `uncommitted`, its last result also waits for the hidden `commit`, which shows only errors
 * and notices.
 */
function chooseRoute(type: string, request: PgRequest | undefined): 'pass' | 'gather' | 'drop' {
  if (request === undefined || request.view === 'whole' || isUnasked(type)) return 'pass';
  const { view, shift, index, sql } = request;
  if (view === 'hidden') return type === 'D' || type === 'E' ? 'gather' : 'drop';
  // If only a part of the client's query was sent, the position in an error must be corrected.
  if (type === 'E' || type === 'N') return shift > 0 ? 'gather' : 'pass';
  if (view === 'commit' || type === 'Z') return 'drop';
  const isLast = type === 'V' || (type === 'C' && index + 1 >= (sql?.statements.length ?? 0));
  return view === 'uncommitted' && isLast ? 'gather' : 'pass';
}
