/**
 * Reads and writes the packets on one side of a proxied MySQL connection, however the bytes are split into chunks.
 *
 * A packet has a length of 3 bytes, a sequence number and a payload: a ping is `01 00 00 | 00 | 0e`. The numbers count
 * through a command and its reply. The proxy adds and hides packets, so it keeps a separate count for each side.
 *
 * For each packet, call `readHeader`, set `passage` if it is null, and then call `readPayload` and `takeMessage`.
 */
import { assert } from '../../lib/assert.ts';
import { ByteBuffer, ByteOutbox } from '../buffers.ts';

const headerBytes = 4;
/** A message that fills a packet goes on in the next one. */
export const fullMysqlPacket = 0xff_ffff;
/** So many bytes are copied of a message that is not `gathered`. */
export const keptMysqlBytes = 65_535;

/**
 * How a message passes.
 * - `raw`: as it arrives, and unchanged.
 * - `streamed`: as it arrives, with the sequence numbers that the other side expects.
 * - `gathered`: not at all. The proxy buffers its whole payload.
 * - `dropped`: not at all.
 */
export type MysqlPassage = 'raw' | 'streamed' | 'gathered' | 'dropped';

/** The client's or the server's side. In its methods, `other` is the opposite side, to which the bytes pass. */
export class MysqlPeer {
  readonly outbox: ByteOutbox;
  /** The number of the next packet, in either direction. */
  nextNumber = 0;
  /** How the message that the peer is sending passes; null until the caller has decided. */
  passage: MysqlPassage | null = null;
  /** The length of the payload in the first packet of that message. */
  length = 0;
  readonly #header = new Uint8Array(headerBytes);
  readonly #kept = new ByteBuffer();
  #headerSeen = 0;
  /** The bytes that the current packet lacks; -1 until its header has passed. */
  #missing = -1;
  /** The current packet continues a message of 16 MiB or more. */
  #isContinuation = false;

  constructor(write: (bytes: Uint8Array) => void) {
    this.outbox = new ByteOutbox(write);
  }

  get isBetween(): boolean {
    return this.#headerSeen === 0 && !this.#isContinuation;
  }

  get hasHeader(): boolean {
    return this.#headerSeen === headerBytes;
  }

  get isFirstPacket(): boolean {
    return !this.#isContinuation;
  }

  /** The number of the packet that the peer is sending, or has sent last. */
  get number(): number {
    return this.#header[3]!;
  }

  /** A message with this payload has to fit into one packet. */
  send(payload: Uint8Array): void {
    this.#sendHeader(payload.length);
    this.outbox.add(payload);
  }

  /** Returns the index behind the bytes that it has read. */
  readHeader(chunk: Uint8Array, from: number, other: MysqlPeer): number {
    let to = from;
    while (!this.hasHeader && to < chunk.length) this.#header[this.#headerSeen++] = chunk[to++]!;
    if (this.passage === 'raw') other.outbox.add(chunk, from, to);
    if (this.hasHeader && !this.#isContinuation) this.length = this.#packetLength;
    return to;
  }

  /** Reads on behind a header, and returns the index at which it has stopped. Call `takeMessage` after each call. */
  readPayload(chunk: Uint8Array, from: number, other: MysqlPeer): number {
    assert(this.hasHeader && this.passage !== null, 'the reader decides about a message before its payload');
    if (this.#missing === -1) {
      this.#missing = this.#packetLength;
      this.nextNumber = this.number + 1;
      if (this.passage === 'streamed') other.#sendHeader(this.#missing);
    }
    const to = Math.min(chunk.length, from + this.#missing);
    const maxKept = this.passage === 'gathered' ? Infinity : keptMysqlBytes - this.#kept.length;
    this.#kept.add(chunk, from, Math.min(to, from + maxKept));
    if (this.passage === 'raw' || this.passage === 'streamed') other.outbox.add(chunk, from, to);
    this.#missing -= to - from;
    return to;
  }

  /** The payload, or its first bytes, once the message is complete. */
  takeMessage(): Uint8Array | null {
    if (this.#missing !== 0) return null;
    this.#isContinuation = this.#packetLength === fullMysqlPacket;
    this.#headerSeen = 0;
    this.#missing = -1;
    if (this.#isContinuation) return null;
    this.passage = null;
    return this.#kept.take();
  }

  /** Forwards the withheld part of the current message, before the proxy stops parsing this connection. */
  giveUp(other: MysqlPeer): void {
    if (this.passage === 'raw') return;
    if (this.#missing === -1 || this.passage === 'gathered')
      other.outbox.add(this.#header, 0, this.#headerSeen);
    if (this.passage === 'gathered') other.outbox.add(this.#kept.take());
  }

  get #packetLength(): number {
    return this.#header[0]! | (this.#header[1]! << 8) | (this.#header[2]! << 16);
  }

  #sendHeader(length: number): void {
    this.outbox.add(Uint8Array.of(length, length >> 8, length >> 16, this.nextNumber++));
  }
}
