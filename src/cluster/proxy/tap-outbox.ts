/**
 * The bytes that a tap, the proxy's parser on a client's connection, has not written yet. They leave together at its next
 * flush, unless a trap holds them back. For example, while a trap delays a reply, all later replies wait here too.
 */

export class TapOutbox {
  readonly toServer: Uint8Array[] = [];
  readonly toClient: Uint8Array[] = [];
  /** The number of callers that hold the requests back. */
  holds = 0;
  delaysReplies = false;
  /** A flush is scheduled, or the tap is about to make one itself. */
  willFlush = false;
  readonly #flush: () => void;

  constructor(flush: () => void) {
    this.#flush = flush;
  }

  flushSoon(): void {
    if (this.willFlush) return;
    this.willFlush = true;
    queueMicrotask(this.#flush);
  }

  /** Null if there are none, or they have to wait. */
  takeRequests(): Buffer | null {
    return this.toServer.length > 0 && this.holds === 0 ? takeJoined(this.toServer) : null;
  }

  takeReplies(): Buffer | null {
    return this.toClient.length > 0 && !this.delaysReplies ? takeJoined(this.toClient) : null;
  }
}

/** Empties `pieces`. A single piece is not copied. */
function takeJoined(pieces: Uint8Array[]): Buffer {
  if (pieces.length > 1) return Buffer.concat(pieces.splice(0));
  const only = pieces.pop()!;
  return Buffer.isBuffer(only) ? only : Buffer.from(only.buffer, only.byteOffset, only.length);
}
