/**
 * Turns the bytes of a user's file into plain UTF-8 statements, piece by piece. It removes up to three layers: gzip, the
 * engine's own archive format (such as that of `pg_dump -Fc`), and UTF-16. Each result goes to the `spool`, the temporary
 * store of the command.
 */
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import { detectEncoding, lineAt } from '../../../lib/decode-file.ts';
import { messageOf } from '../../../lib/text.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { decodeUserText } from '../../user-files/read.ts';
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
  const encoding = detectEncoding(Buffer.from(head, 'latin1'));
  // A piece must not end inside a character.
  const restOfCharacter = {
    'utf-8': /^[\x80-\xBF]{0,3}/,
    'utf-16le': /^(?:.[\xDC-\xDF])?/s,
    'utf-16be': /^(?:[\xDC-\xDF].)?/s,
  }[encoding];
  const converted = await spool.store(source, async (write) => {
    let at = 0;
    let firstLine = 1;
    while (at < text.length) {
      const more = text.read(at, at + pieceBytes + 3);
      const piece = more.slice(0, pieceBytes + restOfCharacter.exec(more.slice(pieceBytes))![0].length);
      const decoded = decodeUserText(Buffer.from(piece, 'latin1'), source, {
        keepLineEnds: true,
        ...(at > 0 && { continues: { encoding, firstLine } }),
      });
      if (encoding !== 'utf-8') write(Buffer.from(decoded));
      at += piece.length;
      firstLine += lineAt(decoded, Infinity) - 1;
      if (at < text.length) await setImmediate(undefined, { signal });
    }
  });
  if (encoding !== 'utf-8') return converted;
  const bomLength = /^(?:\xEF\xBB\xBF)*/.exec(head)![0].length;
  return { length: text.length - bomLength, read: (from, to) => text.read(from + bomLength, to + bomLength) };
}
