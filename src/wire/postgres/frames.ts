import { assert } from '../../lib/assert.ts';
import { ByteBuffer } from '../buffers.ts';
import { pgHeaderBytes } from './messages.ts';

/** A longer message is never gathered. */
export const maxPgGathered = 8 * 2 ** 20;

/** Finds the ends of the messages in one direction, and keeps the first bytes of each. */
export class PgFrames {
  /** The letter of the current message, or of the last one. */
  type = '';
  /** With the header; 0 until the header is complete. */
  size = 0;
  isBetween = true;
  /** A length is impossible, so the next message cannot be found. */
  isBroken = false;
  readonly kept = new ByteBuffer();
  #keep = 0;
  #seen = 0;
  #length = 0;

  begin(type: string, keep: number): void {
    this.type = type;
    this.#keep = keep;
    this.size = this.#seen = this.#length = 0;
    this.isBetween = false;
  }

  /** Reads on in the current message, and returns where it has stopped. It stops early at the header of a huge one. */
  read(chunk: Uint8Array, from: number): number {
    const before = this.#seen;
    let to = from;
    for (; this.#seen < pgHeaderBytes && to < chunk.length; to += 1, this.#seen += 1)
      this.#length = (this.#length << 8) | chunk[to]!;
    if (this.#seen >= pgHeaderBytes) {
      this.size = this.#length + 1;
      this.isBroken = this.size < pgHeaderBytes;
      if (!this.isBroken && (before >= pgHeaderBytes || this.size <= maxPgGathered)) {
        to = Math.min(chunk.length, from + this.size - before);
        this.#seen = before + to - from;
        this.isBetween = this.#seen === this.size;
      }
    }
    assert(from < to && to <= chunk.length, 'each read of a message moves on within its chunk');
    if (before < this.#keep) this.kept.add(chunk, from, Math.min(to, from + this.#keep - before));
    return to;
  }
}
