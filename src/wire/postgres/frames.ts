/**
 * Finds the ends of PostgreSQL's messages in one direction of a connection, however the bytes are split into chunks.
 *
 * A message has a type of one letter, a length of 4 bytes that counts itself, and a body: Sync is `S 00 00 00 04`. Call
 * `begin` at its first byte, and then `read` until `isBetween`. `kept` then has a copy of its first `keep` bytes.
 */
import { assert } from '../../lib/assert.ts';
import { ByteBuffer } from '../buffers.ts';
import { pgHeaderBytes } from './messages.ts';

/** The proxy never buffers a longer message as a whole. */
export const maxPgGathered = 8 * 2 ** 20;

export class PgFrames {
  /** The letter of the current message, or of the last one. */
  type = '';
  /** With the header; 0 until the header is complete. */
  size = 0;
  /** The last message is complete, and the next has not begun. */
  isBetween = true;
  /** A length is impossible, so the next message cannot be found. */
  isBroken = false;
  readonly kept = new ByteBuffer();
  #keep = 0;
  #bytesRead = 0;
  #lengthField = 0;

  begin(type: string, keep: number): void {
    this.type = type;
    this.#keep = keep;
    this.size = this.#bytesRead = this.#lengthField = 0;
    this.isBetween = false;
  }

  /**
   * Continues the current message, and returns the offset at which it has stopped. If the message is longer than
   * `maxPgGathered`, it stops once behind the header, so that the caller can decide not to buffer it.
   */
  read(chunk: Uint8Array, from: number): number {
    const readBefore = this.#bytesRead;
    let to = from;
    // The type byte is shifted out of these 32 bits, so only the length remains.
    for (; this.#bytesRead < pgHeaderBytes && to < chunk.length; to += 1, this.#bytesRead += 1)
      this.#lengthField = (this.#lengthField << 8) | chunk[to]!;

    if (this.#bytesRead >= pgHeaderBytes) {
      this.size = this.#lengthField + 1;
      this.isBroken = this.size < pgHeaderBytes;
      if (!this.isBroken && (readBefore >= pgHeaderBytes || this.size <= maxPgGathered)) {
        to = Math.min(chunk.length, from + this.size - readBefore);
        this.#bytesRead = readBefore + to - from;
        this.isBetween = this.#bytesRead === this.size;
      }
    }

    // Otherwise a caller's loop could hang the proxy.
    assert(from < to && to <= chunk.length, 'each read of a message moves on within its chunk');
    if (readBefore < this.#keep) this.kept.add(chunk, from, Math.min(to, from + this.#keep - readBefore));
    return to;
  }
}
