/** A Buffer of Node.js, as far as the parsers use it. Its conversion to text is native, and so much faster than a loop. */
export type TextBytes = Uint8Array & { toString(encoding: TextEncoding, from: number, to: number): string };
export type TextEncoding = 'utf8' | 'latin1';

/** The unread bytes of a stream. `ByteFeed` of `node/process/` implements and explains this, because it needs the platform. */
export interface RespFeed {
  readonly bytes: TextBytes;
  offset: number;
  readonly length: number;
  push(chunk: TextBytes): void;
  ensure(count: number): boolean;
  lineEnd(limit: number): number;
  skipLine(end: number): void;
  clear(): void;
}

/** Takes the next line. Null: its end has not arrived. False: it has more than `limit` bytes. */
export function takeLine(feed: RespFeed, limit: number, encoding: TextEncoding): string | null | false {
  const end = feed.lineEnd(limit);
  if (end < 0) return feed.length > limit ? false : null;
  const line = feed.bytes.toString(encoding, feed.offset, end);
  feed.skipLine(end);
  return line;
}

/** Takes the content of a bulk string. Null: its end has not arrived. False: no CRLF follows it. */
export function takeBulk(feed: RespFeed, length: number, encoding: TextEncoding): string | null | false {
  if (!feed.ensure(length + 2)) return null;
  const { bytes, offset } = feed;
  const end = offset + length;
  if (bytes[end] !== 13 || bytes[end + 1] !== 10) return false;
  feed.offset = end + 2;
  return bytes.toString(encoding, offset, end);
}
