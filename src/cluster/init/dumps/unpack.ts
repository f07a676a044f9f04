/**
 * Turns the bytes of a user's file into plain UTF-8 statements, piece by piece. It removes up to three layers: gzip, the
 * engine's own archive format (such as that of `pg_dump -Fc`), and UTF-16. Each result goes to the `spool`, the temporary
 * store of the command.
 */
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import { FileDecoder } from '../../../lib/decode-file.ts';
import { messageOf } from '../../../lib/text.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { requireText } from '../../user-files/read.ts';
import type { DumpReader, DumpText } from './contract.ts';
import { findInDump, listBytes } from './text.ts';
import type { Spool } from './spool.ts';

export interface NamedText {
  /** The name for messages. */
  readonly source: string;
  readonly text: DumpText;
}

const pieceBytes = 2 ** 16;

export async function unpackDump(
  spool: Spool,
  reader: DumpReader,
  { source, text: given }: NamedText,
  signal: AbortSignal,
): Promise<NamedText> {
  const refuse = (error: unknown): never => {
    signal.throwIfAborted();
    if (error instanceof ReplabError) throw error;
    throw new ReplabError('usage', { message: `${source} cannot be unpacked: ${messageOf(error)}.` });
  };
  const gunzip = (write: (bytes: Buffer) => void): Promise<void> =>
    pipeline(
      listBytes(given),
      createGunzip({ chunkSize: pieceBytes }),
      async (pieces: AsyncIterable<Buffer>) => {
        for await (const piece of pieces) write(piece);
      },
      { signal },
    );
  const isGzip = given.read(0, 2) === '\x1F\x8B';
  const bytes = isGzip ? await spool.store(source, gunzip).catch(refuse) : given;

  // The reader unpacks an archive with a program of the engine, and returns that program's name.
  let program: string | null | undefined;
  const script = await spool.store(source, async (write) => {
    program = await reader.unpack?.(bytes, write, signal).catch(refuse);
  });
  if (typeof program === 'string') return { source: `${source} (as ${program} prints it)`, text: script };

  const isBinary = reader.binaryStart?.test(bytes.read(0, 8192)) === true;
  const text = isBinary ? bytes : await decode(spool, { source, text: bytes }, signal);
  // A file without any LF may end its lines with CR alone.
  if (findInDump(text, '\n', 0) !== -1) return { source, text };
  return { source, text: { ...text, read: (from, to) => text.read(from, to).replaceAll('\r', '\n') } };
}

/** Returns UTF-8 without a byte order mark. A file that is UTF-8 already is only validated, and not copied. */
async function decode(spool: Spool, { source, text }: NamedText, signal: AbortSignal): Promise<DumpText> {
  const head = text.read(0, pieceBytes);
  const decoder = new FileDecoder(Buffer.from(head, 'latin1'), { keepLineEnds: true });
  const isUtf8 = decoder.encoding === 'utf-8';
  const converted = await spool.store(source, async (write) => {
    for (let at = 0; at < text.length; at += pieceBytes) {
      const piece = Buffer.from(text.read(at, at + pieceBytes), 'latin1');
      const isLast = at + pieceBytes >= text.length;
      const decoded = requireText(decoder.decode(piece, { isLast }), source);
      if (!isUtf8) write(Buffer.from(decoded));
      if (!isLast) await setImmediate(undefined, { signal });
    }
  });
  if (!isUtf8) return converted;
  const bomLength = /^(?:\xEF\xBB\xBF)*/.exec(head)![0].length;
  return { length: text.length - bomLength, read: (from, to) => text.read(from + bomLength, to + bomLength) };
}
