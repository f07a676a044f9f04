import type { Readable } from 'node:stream';

export interface LineHandlers {
  /** Gets each line without its end. */
  onLine(line: string): void;
  /** Called for a line that exceeds the limit, with its beginning. The rest of that line is skipped. */
  onTooLong(start: string): void;
}

/** Reads lines of at most `mostBytes`. Returns a function that gives the text after the last line's end. */
export function readLines(stream: Readable, maxBytes: number, handlers: LineHandlers): () => string {
  let pieces: Buffer[] = [];
  let bytes = 0;
  const join = (): string => (pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)).toString();
  const add = (piece: Buffer): void => {
    if (bytes > maxBytes) return;
    pieces.push(piece);
    bytes += piece.length;
    if (bytes <= maxBytes) return;
    handlers.onTooLong(Buffer.concat(pieces, Math.min(maxBytes, 1024)).toString());
    pieces = [];
  };
  stream.on('data', (chunk: Buffer) => {
    for (let at = 0; at < chunk.length && !stream.destroyed;) {
      const end = chunk.indexOf('\n', at);
      add(chunk.subarray(at, end === -1 ? undefined : end));
      if (end === -1) return;
      const line = bytes > maxBytes ? null : join();
      [pieces, bytes, at] = [[], 0, end + 1];
      if (line !== null) handlers.onLine(line.endsWith('\r') ? line.slice(0, -1) : line);
    }
  });
  return join;
}
