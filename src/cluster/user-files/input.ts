/**
 * Reads an input that the user names: a file, a pipe, a terminal, or standard input for `-`. Each read has a size limit, and
 * Ctrl-C ends it even if a pipe stays silent. A file that replab reads unasked, such as `.env`, needs read.ts, which opens no
 * pipe.
 */
import { closeSync, constants, createReadStream, fstatSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { isatty, ReadStream } from 'node:tty';
import { explainReadError, ReplabError } from '../control/errors/errors.ts';
import { decodeUserText, tooLarge } from './read.ts';
import type { InputLimit } from '../../lib/input-limits.ts';
import { describeRepeatedField, hasRepeatedField } from '../../lib/repeated-fields.ts';

export interface InputSource {
  /** Aborted when the user interrupts. */
  readonly signal: AbortSignal;
  /** Reads all of standard input, and refuses more than the limit. */
  stdin(limit: InputLimit, take?: TakeBytes): Promise<Buffer>;
}

/** Receives a large input piece by piece, so that it is never whole in memory. One under 64 KiB is returned whole. */
type TakeBytes = (piece: Buffer) => void;

const pieceBytes = 2 ** 16;

/** Reads the text of a file, or of standard input for `-`. */
export async function readText(context: InputSource, path: string, limit: InputLimit): Promise<string> {
  return decodeUserText(await readInput(context, path, limit), nameInput(path));
}

/** Like `readText`, but only for a file. Throws the system's error if the file cannot be read. */
export async function readTextFile(
  context: Pick<InputSource, 'signal'>,
  path: string,
  limit: InputLimit,
): Promise<string> {
  return decodeUserText(await readInputFile(context, path, limit), path);
}

export function nameInput(path: string): string {
  return path === '-' ? 'Standard input' : path;
}

export async function readStandardInput(limit: InputLimit, take?: TakeBytes): Promise<Buffer> {
  checkKnownSize(0, '-', limit);
  return await readWhole(process.stdin, '-', limit, take);
}

/** Reads a file, or standard input for `-`. It returns the bytes that it has not given to `take`. */
export async function readInput(
  context: InputSource,
  path: string,
  limit: InputLimit,
  take?: TakeBytes,
): Promise<Buffer> {
  if (path === '-') return await context.stdin(limit, take);
  try {
    return await readInputFile(context, path, limit, take);
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown error';
    throw new ReplabError('usage', {
      message: `${path} cannot be read: ${code}. ${explainReadError(error)}`,
    });
  }
}

async function readInputFile(
  { signal }: Pick<InputSource, 'signal'>,
  path: string,
  limit: InputLimit,
  take?: TakeBytes,
): Promise<Buffer> {
  const stream = openInput(path, limit, take === undefined);
  const end = (): void => void stream.destroy(signal.reason as Error);
  signal.addEventListener('abort', end, { once: true });
  try {
    signal.throwIfAborted();
    return await readWhole(stream, path, limit, take);
  } finally {
    signal.removeEventListener('abort', end);
    stream.destroy();
  }
}

function checkKnownSize(fd: number, path: string, limit: InputLimit): void {
  const file = fstatSync(fd);
  if (file.isFile() && file.size > limit.bytes) throw tooLarge(nameInput(path), limit);
}

async function readWhole(
  stream: Readable,
  path: string,
  limit: InputLimit,
  take?: TakeBytes,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > limit.bytes) throw tooLarge(nameInput(path), limit);
    chunks.push(chunk);
    if (take !== undefined && length >= pieceBytes) take(Buffer.concat(chunks.splice(0)));
  }
  return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
}

/**
 * A pipe or a terminal may stay silent for ever. Node.js reads files in threads, and the process cannot end while one
 * of them waits. So pipes and terminals are read like sockets, which can be closed at any time.
 */
function openInput(path: string, limit: InputLimit, isKeptWhole: boolean): Readable {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    checkKnownSize(fd, path, limit);
    if (isatty(fd)) return new ReadStream(fd);
    const file = fstatSync(fd);
    if (file.isFIFO()) return new Socket({ fd, readable: true, writable: false });
    // A file in one chunk needs no second copy.
    return createReadStream(path, { fd, highWaterMark: Math.max(isKeptWhole ? file.size : 0, pieceBytes) });
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

/** Warns of JSON such as `{"a": 1, "a": 2}`, whose parsed form is `value`. JSON allows it, so it is no error. */
export function warnOfRepeatedField(
  context: { announce(text: string): void },
  subject: string,
  json: string,
  value: unknown,
): void {
  if (hasRepeatedField(json, value)) context.announce(describeRepeatedField(subject));
}
