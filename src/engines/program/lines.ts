/**
 * Splits a stream into lines, for output that replab cannot trust. A line above the limit is skipped and reported. And all
 * programs share the supervisor's one thread, so after 50 ms of work on one chunk, all readers pause briefly to let commands run.
 */
import type { Readable } from 'node:stream';
import { setImmediate, setTimeout } from 'node:timers/promises';

export interface LineHandlers {
  /** Gets each line without its end. */
  onLine(line: string): void;
  /** Called for a line that exceeds the limit, with its beginning. The rest of that line is skipped. */
  onTooLong(start: string): void;
}

/** The longest work on one chunk. The limit is a time, because even a short line can ask for a large value. */
const turnMs = 50;
/** Set while all readers pause. If each paused alone, a command would wait for a costly line of every node. */
let resting: Promise<unknown> | null = null;

/** Reads lines of at most `maxBytes`. Returns a function that gives the unfinished last line. */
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
  const postpone = (unread: Buffer, until: Promise<unknown>): void => {
    stream.pause().unshift(unread);
    void until.then(() => stream.resume());
  };
  stream.on('data', (chunk: Buffer) => {
    if (resting !== null) return postpone(chunk, resting);
    const startMs = performance.now();
    for (let at = 0; at < chunk.length && !stream.destroyed;) {
      const end = chunk.indexOf('\n', at);
      add(chunk.subarray(at, end === -1 ? undefined : end));
      if (end === -1) return;
      const line = bytes > maxBytes ? null : join();
      pieces = [];
      bytes = 0;
      at = end + 1;
      if (line !== null) handlers.onLine(line.endsWith('\r') ? line.slice(0, -1) : line);

      const workedMs = performance.now() - startMs;
      if (workedMs < turnMs) continue;
      resting = setTimeout(Math.min(workedMs / 10, 200)).then(() => (resting = null));
      // This stream goes on last, so that the other readers get their turn.
      const afterOthers = resting.then(() => setImmediate());
      return postpone(chunk.subarray(at), afterOthers);
    }
  });
  return join;
}
