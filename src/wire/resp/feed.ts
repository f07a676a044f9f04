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
