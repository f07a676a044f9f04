/**
 * Encodes the messages between nodes as frames, and decodes them from a stream of chunks. A heartbeat is one frame: a
 * header of 14 bytes (see `frame.ts`) and the message as JSON. A message of 2.5 MiB is split into three consecutive frames.
 *
 * Bodies are JSON so that people can read them in the proxy's log. Another codec would be less than 1.3 times as fast,
 * while sending several frames in one write is 3 to 5 times as fast.
 */
import { crc32 } from 'node:zlib';
import type { Entry } from '../../replication/log/entry.ts';
import {
  classOfNumber,
  messageClasses,
  type MessageClass,
} from '../../replication/messages/message-class.ts';
import type { Message } from '../../replication/protocol.ts';
import { ByteFeed } from './byte-feed.ts';
import { formatEntries, keepBodyTexts } from './entries-text.ts';
import {
  frameFault,
  frameHeaderBytes,
  frameVersion,
  maxBodyBytes,
  maxMessageBytes,
  readFrameHeader,
  readSentUs,
  stampBytes,
  writeSentUs,
  type FrameHeader,
} from './frame.ts';

/** After such a fault the rest of the stream cannot be read. The connection is closed, and counted under this name. */
export type FrameFaultKind = 'frame-header' | 'frame-crc' | 'frame-class' | 'frame-part' | 'frame-body';

export type Decoded =
  | {
      readonly type: 'message';
      readonly message: Message;
      readonly shard: number;
      readonly bytes: number;
      readonly sentUs?: number;
    }
  | { readonly type: 'fault'; readonly kind: FrameFaultKind; readonly detail: string };

/**
 * Encodes a message as frames, to be sent in order on one connection. For the first shard the body is the message. For
 * another it is `{"shard":1,"message":…}`, so that the checksum covers the shard too. A node that records messages begins
 * the body with `sentUs`, which identifies the message. Throws a RangeError above `maxMessageBytes`.
 */
export function encodeFrames(message: Message, shard = 0, sentUs: number | null = null): readonly Buffer[] {
  const json = encodeMessage(message);
  const pieces = shard === 0 ? json : [`{"shard":${shard},"message":`, ...json, '}'];
  let bodyBytes = sentUs === null ? 0 : stampBytes;
  for (const piece of pieces) bodyBytes += Buffer.byteLength(piece);

  const { number } = messageClasses[message.class];
  if (bodyBytes <= maxBodyBytes) {
    const frame = Buffer.allocUnsafe(frameHeaderBytes + bodyBytes);
    writeBody(frame, frameHeaderBytes, pieces, sentUs);
    return [sealFrame(frame, number, 0, 1)];
  }

  if (bodyBytes > maxMessageBytes) {
    throw new RangeError(`the ${message.class} has ${bodyBytes} bytes; the limit is ${maxMessageBytes}`);
  }
  const body = Buffer.allocUnsafe(bodyBytes);
  writeBody(body, 0, pieces, sentUs);
  return splitBody(body, number);
}

type Pieces = readonly (string | Buffer)[];

function writeBody(bytes: Buffer, offset: number, pieces: Pieces, sentUs: number | null): void {
  if (sentUs !== null) writeSentUs(bytes, offset, sentUs);
  let at = sentUs === null ? offset : offset + stampBytes;
  for (const piece of pieces)
    at += typeof piece === 'string' ? bytes.write(piece, at) : piece.copy(bytes, at);
}

const encodedEntries = new WeakMap<readonly Entry[], Buffer>();

/** The message as JSON. A list of entries is encoded only once, however many nodes it goes to. */
function encodeMessage(message: Message): Pieces {
  const { entries } = message;
  if (entries === undefined) return [JSON.stringify(message)];
  const encoded = encodedEntries.getOrInsertComputed(entries, encodeEntries);
  const others = JSON.stringify({ ...message, entries: undefined });
  return [`${others.slice(0, -1)},"entries":`, encoded, '}'];
}

function encodeEntries(entries: readonly Entry[]): Buffer {
  return Buffer.from(formatEntries(entries));
}

function splitBody(body: Buffer, classNumber: number): readonly Buffer[] {
  const parts = Math.ceil(body.length / maxBodyBytes);
  return Array.from({ length: parts }, (_, part) => {
    const slice = body.subarray(part * maxBodyBytes, (part + 1) * maxBodyBytes);
    const frame = Buffer.allocUnsafe(frameHeaderBytes + slice.length);
    slice.copy(frame, frameHeaderBytes);
    return sealFrame(frame, classNumber, part, parts);
  });
}

/** Writes the header before the body: length, version, class, part, parts and checksum. */
function sealFrame(frame: Buffer, classNumber: number, part: number, parts: number): Buffer {
  frame.writeUInt32BE(frame.length - 4, 0);
  frame[4] = frameVersion;
  frame[5] = classNumber;
  frame.writeUInt16BE(part, 6);
  frame.writeUInt16BE(parts, 8);
  frame.writeUInt32BE(crc32(frame.subarray(frameHeaderBytes)), 10);
  return frame;
}

/** Reads the frames of one connection. After a fault, `next` always returns that fault. */
export class FrameDecoder {
  readonly #feed = new ByteFeed();
  /** The first bodies of a message whose other parts have not arrived. */
  #parts: Buffer[] = [];
  #partBytes = 0;
  #first: FrameHeader | null = null;
  #fault: Decoded | null = null;

  /** The bytes of an incomplete message: at most one message and one chunk. */
  get heldBytes(): number {
    return this.#feed.length + this.#partBytes;
  }

  push(chunk: Buffer): void {
    if (this.#fault === null) this.#feed.push(chunk);
  }

  /** Returns the next complete message, a fault, or null if more bytes are needed. */
  next(): Decoded | null {
    if (this.#fault !== null) return this.#fault;
    for (;;) {
      const decoded = this.#readFrame();
      if (decoded === 'part') continue;
      if (decoded !== null && decoded.type === 'fault') {
        this.#fault = decoded;
        this.#feed.clear();
        this.#parts = [];
        this.#partBytes = 0;
      }
      return decoded;
    }
  }

  #readFrame(): Decoded | 'part' | null {
    const feed = this.#feed;
    if (!feed.ensure(frameHeaderBytes)) return null;

    const header = readFrameHeader(feed.bytes, feed.offset)!;
    const headerFault = frameFault(header);
    if (headerFault !== null) return fault('frame-header', headerFault);
    const messageClass = classOfNumber(header.classNumber);
    if (messageClass === undefined) return fault('frame-class', `class ${header.classNumber}`);
    if (!this.#isNextPart(header)) return fault('frame-part', `part ${header.part} of ${header.parts}`);

    if (!feed.ensure(header.frameBytes)) return null;
    const body = feed.bytes.subarray(feed.offset + frameHeaderBytes, feed.offset + header.frameBytes);
    feed.offset += header.frameBytes;
    if (crc32(body) !== header.crc) return fault('frame-crc', `a ${messageClass} frame`);
    return this.#addPart(header, body, messageClass);
  }

  /** The parts of a message must be consecutive frames. */
  #isNextPart({ part, parts, classNumber }: FrameHeader): boolean {
    if (this.#first === null) return part === 0;
    return (
      part === this.#parts.length && parts === this.#first.parts && classNumber === this.#first.classNumber
    );
  }

  #addPart(header: FrameHeader, body: Buffer, messageClass: MessageClass): Decoded | 'part' {
    if (header.parts === 1) return parseBody(body, messageClass);
    this.#partBytes += body.length;
    if (this.#partBytes > maxMessageBytes) return fault('frame-part', `over ${maxMessageBytes} bytes`);
    this.#parts.push(body);
    this.#first ??= header;
    if (this.#parts.length < header.parts) return 'part';
    const whole = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#partBytes = 0;
    this.#first = null;
    return parseBody(whole, messageClass);
  }
}

function parseBody(body: Buffer, messageClass: MessageClass): Decoded {
  const sentUs = readSentUs(body, 0);
  const text = body.toString('utf8', sentUs === null ? 0 : stampBytes);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return fault('frame-body', `a ${messageClass} that is not JSON`);
  }
  const { shard = 0, message } = unwrap(value);
  if (!isMessage(message, messageClass)) return fault('frame-body', `no ${messageClass} within`);
  if (!Number.isSafeInteger(shard)) return fault('frame-body', `a ${messageClass} of no shard`);
  keepBodyTexts(message.entries, text);
  const bytes = body.length + frameHeaderBytes;
  return sentUs !== null
    ? { type: 'message', message, shard: shard as number, bytes, sentUs }
    : { type: 'message', message, shard: shard as number, bytes };
}

function unwrap(value: unknown): {
  readonly shard?: unknown;
  readonly message?: unknown;
} {
  const isWrapped = typeof value === 'object' && value !== null && 'shard' in value;
  return isWrapped ? value : { message: value };
}

function isMessage(value: unknown, messageClass: MessageClass): value is Message {
  return typeof value === 'object' && value !== null && 'class' in value && value.class === messageClass;
}

function fault(kind: FrameFaultKind, detail: string): Decoded {
  return { type: 'fault', kind, detail };
}
