import { constants as bufferLimits } from 'node:buffer';
import { closeSync, constants, createReadStream, fstatSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { isatty, ReadStream } from 'node:tty';
import { explainReadError, ReplabError } from '../../cluster/control/errors.ts';
import { maxValueBytes } from '../../replication/limits.ts';
import type { Context } from './command.ts';

/** The size limit of an input. replab refuses a larger one before it fills the memory. */
export interface InputLimit {
  readonly what: string;
  readonly bytes: number;
}

export const inputLimits = {
  value: { what: 'A value', bytes: maxValueBytes },
  sql: { what: 'A text of SQL', bytes: maxValueBytes },
  /** A longer text does not fit in one string. */
  history: { what: 'A history', bytes: bufferLimits.MAX_STRING_LENGTH },
  document: { what: 'A document', bytes: 256 * 1024 * 1024 },
  token: { what: 'A token', bytes: 1024 * 1024 },
  answers: { what: 'A file of answers', bytes: 1024 * 1024 },
  urls: { what: 'A list of URLs', bytes: 1024 * 1024 },
  latency: { what: 'A table of latencies', bytes: 1024 * 1024 },
} as const satisfies Record<string, InputLimit>;

type Reader = Pick<Context, 'signal' | 'stdin'>;

/** Reads a whole file, or all of standard input for `-`. */
export async function readInput(context: Reader, path: string, limit: InputLimit): Promise<Buffer> {
  if (path === '-') return await context.stdin(limit);
  try {
    return await readInputFile(context, path, limit);
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown error';
    throw new ReplabError('usage', {
      message: `${path} cannot be read: ${code}. ${explainReadError(error)}`,
    });
  }
}

/** Like `readInput`, but only for a file. Throws the system's error if the file cannot be read. */
export async function readInputFile(
  { signal }: Pick<Context, 'signal'>,
  path: string,
  limit: InputLimit,
): Promise<Buffer> {
  const stream = openInput(path);
  const end = (): void => void stream.destroy(signal.reason as Error);
  signal.addEventListener('abort', end, { once: true });
  try {
    signal.throwIfAborted();
    return await readWhole(stream, limit);
  } finally {
    signal.removeEventListener('abort', end);
    stream.destroy();
  }
}

export async function readWhole(stream: Readable, { what, bytes: most }: InputLimit): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > most) {
      throw new ReplabError('too-large', {
        detail: `${what} has at most ${Math.floor(most / 1024 / 1024)} MiB`,
      });
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, length);
}

/**
 * A pipe or a terminal may stay silent for ever. Node.js reads files in threads, and the process cannot end while one
 * of them waits. So pipes and terminals are read like sockets, which can be closed at any time.
 */
function openInput(path: string): Readable {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    if (isatty(fd)) return new ReadStream(fd);
    if (fstatSync(fd).isFIFO()) return new Socket({ fd, readable: true, writable: false });
    return createReadStream(path, { fd });
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}
