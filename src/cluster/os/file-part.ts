import { fstatSync, readSync } from 'node:fs';
import { openFile } from './open-file.ts';

export interface FilePart {
  readonly bytes: Buffer;
  /** The place of the first byte in the file. */
  readonly start: number;
}

/** Reads at most `max` bytes of a file that may grow meanwhile. `findStart` chooses their place from its size. */
export function readFilePart(path: string, max: number, findStart: (size: number) => number): FilePart {
  using file = openFile(path, 'r');
  const { size } = fstatSync(file.fd);
  const start = Math.max(0, findStart(size));
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(max, size - start)));
  return { bytes: buffer.subarray(0, readSync(file.fd, buffer, 0, buffer.length, start)), start };
}

/** The bytes of a file from `from` on, or the last `max` of them. */
export function readFileEnd(path: string, from: number, max: number): FilePart {
  return readFilePart(path, max, (size) => Math.max(from, size - max));
}
