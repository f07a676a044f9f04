/**
 * The frame of connections between nodes, big-endian:
 *
 *   u32 length of all that follows | u8 version | u8 class | u16 part | u16 parts | u32 crc32 of body | body
 *
 * The class is in the header, so that the proxy can count and select frames without parsing bodies. The body is JSON in
 * UTF-8. A body over 1 MiB is split into consecutive frames of one lane; a message has at most 64 MiB.
 * A node that records its messages puts a stamp before the JSON, which identifies the message: u8 1 | f64 time of sending.
 */
export const frameVersion = 1;
/** The size of a frame without its body. */
export const frameHeaderBytes = 14;
export const stampBytes = 9;
/** No JSON begins with this byte. */
const stampMark = 1;
export const maxBodyBytes = 1024 * 1024;
export const maxMessageBytes = 64 * 1024 * 1024;

export interface FrameHeader {
  /** The size of the frame, with its header. */
  readonly frameBytes: number;
  readonly version: number;
  readonly classNumber: number;
  readonly part: number;
  readonly parts: number;
  readonly crc: number;
}

/** Reads the header at `offset` and does not check it. Null if there are fewer than `frameHeaderBytes`. */
export function readFrameHeader(bytes: Buffer, offset: number): FrameHeader | null {
  if (bytes.length - offset < frameHeaderBytes) return null;
  return {
    frameBytes: bytes.readUInt32BE(offset) + 4,
    version: bytes.readUInt8(offset + 4),
    classNumber: bytes.readUInt8(offset + 5),
    part: bytes.readUInt16BE(offset + 6),
    parts: bytes.readUInt16BE(offset + 8),
    crc: bytes.readUInt32BE(offset + 10),
  };
}

export function writeSentUs(bytes: Buffer, bodyOffset: number, sentUs: number): void {
  bytes[bodyOffset] = stampMark;
  bytes.writeDoubleBE(sentUs, bodyOffset + 1);
}

/** The time of sending at the beginning of a body; null if the body has no valid stamp. */
export function readSentUs(bytes: Buffer, bodyOffset: number): number | null {
  if (bytes[bodyOffset] !== stampMark || bytes.length < bodyOffset + stampBytes) return null;
  const sentUs = bytes.readDoubleBE(bodyOffset + 1);
  return Number.isSafeInteger(sentUs) ? sentUs : null;
}

/** Returns what is wrong with a header, or null. */
export function frameFault(header: FrameHeader): string | null {
  const bodyBytes = header.frameBytes - frameHeaderBytes;
  if (header.version !== frameVersion) return `frame version ${header.version}`;
  if (bodyBytes < 0 || bodyBytes > maxBodyBytes) return `frame of ${header.frameBytes} bytes`;
  if (header.parts < 1 || header.part >= header.parts) return `part ${header.part} of ${header.parts}`;
  if (header.parts * maxBodyBytes > maxMessageBytes + maxBodyBytes) return `message of ${header.parts} parts`;
  return null;
}
