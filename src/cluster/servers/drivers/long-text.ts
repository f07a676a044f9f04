import type { Writable } from 'node:stream';

/** A part of a request that is too long to hold in memory, so it comes in pieces. Each character stands for one byte (latin1). */
export interface LongText {
  readonly bytes: number;
  readonly pieces: Iterable<string>;
}

/** Writes each piece when the one before has left. It stops if the stream fails, which the stream's own listeners report. */
export async function writePieces(stream: Writable, ...lists: readonly Iterable<string>[]): Promise<void> {
  for (const pieces of lists)
    for (const piece of pieces) {
      const error = await new Promise((resolve) => void stream.write(piece, 'latin1', resolve));
      if (error instanceof Error) return;
    }
}
