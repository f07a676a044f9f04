/**
 * Takes lines and bulk strings from a stream of RESP, for the parsers of commands and replies. From `$3\r\nfoo\r\n`,
 * `takeLine` returns `$3`, and `takeBulk` with the length 3 then returns `foo`.
 */

/** A Buffer of Node.js, as far as the parsers use it. Its conversion to text is native, and so much faster than a loop. */
export type TextBytes = Uint8Array & { toString(encoding: TextEncoding, from: number, to: number): string };
export type TextEncoding = 'utf8' | 'latin1';

/** The unread bytes of a stream. It needs Node's Buffer, so `ByteFeed` in `node/process/` implements it. */
export interface RespFeed {
  /** The unread bytes begin at `offset`. Later chunks may not be in `bytes` yet, but `length` counts them. */
  readonly bytes: TextBytes;
  offset: number;
  readonly length: number;
  push(chunk: TextBytes): void;
  /** Makes the next `count` bytes contiguous in `bytes`. False if fewer have arrived. */
  ensure(count: number): boolean;
  /** The index at which the next line ends; -1 if there is no line break within `limit` bytes. */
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
