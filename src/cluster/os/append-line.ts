/**
 * Adds a line to a file whole, or not at all. A disk that fills up can take only the start of a line (a *short write*). The next
 * line would be glued to that part, as in `{"seq":7,"na{"seq":8,…}`, and a reader would lose both.
 */
import { fstatSync, ftruncateSync, writeSync } from 'node:fs';

/** `fd` is open for appending. Throws the system's error. */
export function appendLine(fd: number, line: string): void {
  const bytes = Buffer.from(`${line}\n`);
  let written = 0;
  try {
    while (written < bytes.length) written += writeSync(fd, bytes, written);
  } catch (error) {
    if (written > 0) ftruncateSync(fd, fstatSync(fd).size - written);
    throw error;
  }
}
