/**
 * Built-in nodes send each message as one or more frames: a header of 14 bytes with the length and the class, and a body.
 * The scanner finds the frames in a stream that arrives in chunks of any size, without copying it.
 *
 * For example, a chunk has one whole frame and the first 5 bytes of the next. Both frames count for this chunk, the second
 * one only when the next chunk completes its header. If the stream turns out not to consist of frames, counting ends.
 */
import { frameFault, frameHeaderBytes, readFrameHeader } from '../../node/process/frame.ts';
import { classOfNumber, type MessageClass } from '../../replication/messages/message-class.ts';
import type { TrafficCount } from './traffic.ts';

/** The header of the latest frame. */
export interface LatestFrame {
  readonly class: MessageClass;
  readonly part: number;
  readonly parts: number;
}

export class FrameScanner {
  /** How many bytes of the current frame are still to come. */
  #restBytes = 0;
  /** The bytes of a header that is not complete yet, and the counter of the chunk that brought its first byte. */
  #header: Buffer | null = null;
  #headerBytes = 0;
  #headerCount: TrafficCount | null = null;
  #latest: LatestFrame | null = null;
  #garbage = false;

  /** True once the stream has turned out not to consist of frames. This never changes back. */
  get garbage(): boolean {
    return this.#garbage;
  }

  /** True when the last byte was the last of a frame, or nothing has come yet. */
  get betweenFrames(): boolean {
    return this.#restBytes === 0 && this.#headerBytes === 0 && !this.#garbage;
  }

  /** True when that frame also was the last of its message, so that another frame may be inserted here. */
  get betweenMessages(): boolean {
    return this.betweenFrames && (this.#latest === null || this.#latest.part === this.#latest.parts - 1);
  }

  get latest(): LatestFrame | null {
    return this.#latest;
  }

  /** A copy at the same position in the stream. If a header is incomplete now, only the original will count its frame. */
  fork(): FrameScanner {
    const other = new FrameScanner();
    other.#restBytes = this.#restBytes;
    if (this.#headerBytes > 0 && this.#header !== null) other.#header = Buffer.from(this.#header);
    other.#headerBytes = this.#headerBytes;
    other.#latest = this.#latest;
    other.#garbage = this.#garbage;
    return other;
  }

  /** Adds every frame that begins in `chunk` to `count`. */
  scan(chunk: Buffer, count: TrafficCount): void {
    let at = 0;
    while (at < chunk.length) at += this.step(chunk, at, count);
  }

  /** Reads on from `at`, at most to the end of the current frame. Returns how many bytes it read. */
  step(chunk: Buffer, at: number, count: TrafficCount): number {
    if (this.#garbage) return chunk.length - at;
    if (this.#restBytes > 0) {
      const bytes = Math.min(this.#restBytes, chunk.length - at);
      this.#restBytes -= bytes;
      return bytes;
    }
    if (this.#headerBytes > 0 || chunk.length - at < frameHeaderBytes)
      return this.#gatherHeader(chunk, at, count);
    const frameBytes = this.#readHeader(chunk, at, count);
    const bytes = Math.min(frameBytes, chunk.length - at);
    this.#restBytes = frameBytes - bytes;
    return bytes;
  }

  #gatherHeader(chunk: Buffer, at: number, count: TrafficCount): number {
    if (this.#headerBytes === 0) this.#headerCount = count;
    this.#header ??= Buffer.alloc(frameHeaderBytes);
    const bytes = chunk.copy(this.#header, this.#headerBytes, at);
    this.#headerBytes += bytes;
    if (this.#headerBytes === frameHeaderBytes) {
      this.#headerBytes = 0;
      this.#restBytes = this.#readHeader(this.#header, 0, this.#headerCount ?? noCount) - frameHeaderBytes;
      this.#headerCount = null;
    }
    return bytes;
  }

  /** Reads a header, and returns the length of its frame. */
  #readHeader(bytes: Buffer, at: number, count: TrafficCount): number {
    const header = readFrameHeader(bytes, at);
    const messageClass = header === null ? undefined : classOfNumber(header.classNumber);
    if (header === null || messageClass === undefined || frameFault(header) !== null) {
      this.#garbage = true;
      return frameHeaderBytes;
    }
    count.add(messageClass, 1);
    this.#latest = { class: messageClass, part: header.part, parts: header.parts };
    return header.frameBytes;
  }
}

/** A counter that counts nothing, for code that only needs to know where frames begin and end. */
export const noCount: TrafficCount = { add() {} };
