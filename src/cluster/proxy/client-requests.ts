/**
 * Finds the requests in the bytes of a database client, for the query gate of `drill`. It works with any protocol, also under
 * TLS, because it parses none: a request is what the client sends first, or next after a reply.
 *
 *     the client sends   login   ⇠ reply   SELECT …   (more of it)   ⇠ reply   QUIT
 *     `count`            1                 2          2                        2      (QUIT is no query)
 *
 * HTTP/2, as in gRPC, is the exception. Its clients ping and cancel on an open connection, so its frame headers are read.
 */
import { hash } from 'node:crypto';
import type { RequestKind } from '../../model/query-gate.ts';

/** The messages that are no query, by their first bytes and their size. A client may send them without a timeout. */
const nonQueries = [
  ['\u0001\0\0\0\u0001', 5], // MariaDB's QUIT
  ['\u0001\0\0\0\u000E', 5], // MariaDB's PING
  ['\u0005\0\0\0\u0019', 9], // MariaDB's STMT_CLOSE
  ['X\0\0\0\u0004', 5], // PostgreSQL's Terminate
  ['*1\r\n$4\r\nQUIT', 14],
] as const;

/**
 * A request counts as a driver's heartbeat only after a pause of this length. A query follows the login of its
 * connection at once, while even the fastest heartbeat of MongoDB waits for 500 ms.
 */
const heartbeatPauseMs = 400;

const pgCancelCode = 80_877_102;

const http2Preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const http2Frames = { headerBytes: 9, opensCall: 1, cancelsCall: 3 };

/** A record of application data in TLS 1.2 and 1.3. */
const tlsDataHeader = '\u0017\u0003\u0003';

/** `findRequestKind` skips the header of a message, because its length field depends on the values. */
const messageHeaderBytes = 5;
/** Quoted texts, ids in hex, numbers, and bytes that are no text. */
const values = /'[^']*'|\b[\da-f-]{8,}\b|[^ -/:-~]/gi;

/** The requests on one connection. */
export class ClientRequests {
  count = 0;
  /** Identifies the reply that came before the newest request. */
  #lastReplyNumber = -1;
  /** The HTTP/2 calls opened since that reply, less the cancelled ones. Null for protocols that cancel by closing. */
  #calls: number | null = null;
  /** The sizes of `nonQueries` that no real request on this connection has had. See `mayBeRequest`. */
  #nonQuerySizes = new Set<number>();
  /** The size of each request after the login, while they look like heartbeats. Undefined before the first, and null after another kind. */
  #heartbeatBytes: number | null | undefined;
  #lastMs = 0;

  /** Null unless each request after the first has had this size, and has followed a pause. */
  get heartbeatBytes(): number | null {
    return this.#heartbeatBytes ?? null;
  }

  /** Updates `heartbeatBytes` for a new request. `note` calls this. Call it too for a request whose packets were lost. */
  noteSize(bytes: number, nowMs = performance.now()): void {
    const followsPause = nowMs - this.#lastMs >= heartbeatPauseMs;
    const hasSameSize = this.#heartbeatBytes === undefined || this.#heartbeatBytes === bytes;
    if (this.count > 0) this.#heartbeatBytes = followsPause && hasSameSize ? bytes : null;
    this.#lastMs = nowMs;
  }

  /** The client has cancelled its newest request, although the connection stays open. */
  get isCancelled(): boolean {
    return this.#calls !== null && this.#calls <= 0;
  }

  /**
   * Guesses whether bytes are a request if their packets were dropped, so that only their number is known. Always false
   * for HTTP/2, where they may also be a ping or a cancellation.
   */
  mayBeRequest(bytes: number): boolean {
    return bytes > 0 && this.#calls === null && !this.#nonQuerySizes.has(bytes);
  }

  /** Returns whether `chunk` begins a request. `replyNumber` changes with each reply. */
  note(chunk: Buffer, replyNumber: number, nowMs = performance.now()): boolean {
    const hasPreface = this.count === 0 && chunk.toString('latin1', 0, http2Preface.length) === http2Preface;
    const isAfterReply = replyNumber !== this.#lastReplyNumber;

    // In HTTP/2, only a chunk that opens a call is a request.
    if (hasPreface || this.#calls !== null) {
      const calls = countCalls(chunk, hasPreface ? http2Preface.length : 0);
      this.#calls = calls + (isAfterReply ? 0 : this.#calls!);
      if (!hasPreface && calls <= 0) return false;
    }
    if (!isAfterReply || isNonQuery(chunk)) return false;

    if (this.count === 0) this.#nonQuerySizes = listNonQuerySizes(chunk);
    this.#nonQuerySizes.delete(chunk.length);
    this.noteSize(chunk.length, nowMs);
    this.#lastReplyNumber = replyNumber;
    this.count += 1;
    return true;
  }
}

/**
 * A digest that is equal for requests which differ only in their values, such as `… where id = 1` and `… where id = 2`.
 * Ciphertext never repeats, so the kind of a TLS record is its size.
 */
export function findRequestKind(chunk: Buffer): RequestKind {
  if (chunk.toString('latin1', 0, tlsDataHeader.length) === tlsDataHeader) return `tls ${chunk.length}`;
  return hash('sha1', chunk.toString('latin1', messageHeaderBytes).replace(values, ''));
}

/** PostgreSQL's CancelRequest comes on a connection of its own, but is no login, and has another timeout. */
export function isCancelRequest(chunk: Buffer): boolean {
  return chunk.length >= 8 && chunk.readUInt32BE(4) === pgCancelCode;
}

/** The first request shows whether the client speaks RESP. That matters: its QUIT is as long as a `SELECT 1` of PostgreSQL. */
function listNonQuerySizes(firstRequest: Buffer): Set<number> {
  const isResp = firstRequest.toString('latin1', 0, 1) === '*';
  return new Set(nonQueries.flatMap(([start, size]) => (start.startsWith('*') === isResp ? size : [])));
}

function isNonQuery(chunk: Buffer): boolean {
  return nonQueries.some(
    ([start, size]) => chunk.length === size && chunk.toString('latin1').toUpperCase().startsWith(start),
  );
}

/** The calls that the frames in `chunk` open, less those that they cancel. */
function countCalls(chunk: Buffer, from: number): number {
  const { headerBytes, opensCall, cancelsCall } = http2Frames;
  let calls = 0;
  let at = from;
  while (at + headerBytes <= chunk.length) {
    const frameType = chunk[at + 3];
    if (frameType === opensCall) calls += 1;
    if (frameType === cancelsCall) calls -= 1;
    const payloadBytes = chunk.readUIntBE(at, 3);
    at += headerBytes + payloadBytes;
  }
  return calls;
}
