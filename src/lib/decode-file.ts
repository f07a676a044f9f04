import { tryOr } from './try-or.ts';
/** Turns the bytes of a user's text file into text, whichever editor or shell saved it. */

export interface DecodeOptions {
  /** For text in which a line end can be data, such as a string of SQL. */
  readonly keepLineEnds?: boolean;
  /** For formats that write NUL in a string without an escape, as EDN does. */
  readonly allowNul?: boolean;
  /** The bytes are a later piece of a file. */
  readonly continues?: { readonly encoding: Encoding; readonly firstLine: number };
}

/** `wrong` continues a sentence that begins with the name of the file. */
export type DecodedFile = { readonly text: string } | { readonly wrong: string };

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Every runtime has this class, and it is pure. Only its type comes with those of the platform. */
declare const TextDecoder: new (
  encoding: Encoding,
  options: { fatal: true; ignoreBOM: true },
) => { decode(bytes: Uint8Array): string };

const saveAsText = 'Save it as plain text in UTF-8';

/** The first bytes of files that people mistake for plain text. */
const signatures: readonly (readonly [string, string])[] = [
  ['\xFF\xFE\0\0', 'text in UTF-32'],
  ['\0\0\xFE\xFF', 'text in UTF-32'],
  ['PK\x03\x04', 'a ZIP archive, or a document of Word or Excel'],
  ['\xD0\xCF\x11\xE0', 'a document of Word or Excel'],
  ['{\\rtf', 'rich text (RTF)'],
  ['%PDF-', 'a PDF document'],
  ['\x1F\x8B', 'compressed with gzip'],
  ['\xFD7zXZ', 'compressed with xz'],
  ['\x28\xB5\x2F\xFD', 'compressed with zstd'],
  ['SQLite format 3\0', 'a database of SQLite'],
  ['PGDMP', 'an archive of pg_dump'],
];

/** Reads UTF-8 and UTF-16, drops the byte order mark, and ends lines with LF. It never replaces an invalid byte. */
export function decodeFile(bytes: Uint8Array, options: DecodeOptions = {}): DecodedFile {
  const { encoding, firstLine } = options.continues ?? { encoding: detectEncoding(bytes), firstLine: 1 };
  const isStart = options.continues === undefined;
  const head = isStart ? String.fromCodePoint(...bytes.subarray(0, 16)) : '';
  const foreign = signatures.find(([signature]) => head.startsWith(signature));
  if (foreign !== undefined) return { wrong: `is ${foreign[1]}. ${saveAsText}` };
  // A tool that converts a file with a byte order mark may add a second one.
  const text = decodeStrictly(bytes, encoding)?.replace(/^\uFEFF+/, isStart ? '' : '$&');
  if (text === undefined) return { wrong: `${explainInvalid(bytes, encoding, firstLine)}. ${saveAsText}` };
  if (options.allowNul !== true && text.includes('\0'))
    return {
      wrong: `is not text: line ${firstLine - 1 + lineAt(text, text.indexOf('\0'))} has a NUL byte. ${saveAsText}`,
    };
  return { text: options.keepLineEnds === true ? text : unifyLineEnds(text) };
}

/** The part of a stream's bytes that ends with a line break, and so does not end inside a character. */
export function takeWholeLines(bytes: Uint8Array): Uint8Array {
  const lineBreak = { 'utf-8': [10], 'utf-16le': [10, 0], 'utf-16be': [0, 10] }[detectEncoding(bytes)];
  const step = lineBreak.length;
  let end = bytes.length - (bytes.length % step);
  while (end > 0 && (bytes[end - step] !== lineBreak[0] || bytes[end - 1] !== lineBreak.at(-1))) end -= step;
  return bytes.subarray(0, end);
}

function unifyLineEnds(text: string): string {
  return text.replaceAll(text.includes('\n') ? '\r\n' : '\r', '\n');
}

/** Without a byte order mark, ASCII gives UTF-16 away: every second byte is zero. */
export function detectEncoding(bytes: Uint8Array): Encoding {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const sample = bytes.subarray(0, 4096);
  const countZeros = (parity: number): number =>
    sample.filter((byte, i) => byte === 0 && i % 2 === parity).length;
  const [even, odd] = [countZeros(0), countZeros(1)];
  // Every format begins with ASCII, even if most of the file is in another script.
  if (bytes[1] === 0 && odd > even) return 'utf-16le';
  if (bytes[0] === 0 && bytes[1] !== 0 && even > odd) return 'utf-16be';
  if (Math.abs(odd - even) <= sample.length / 4) return 'utf-8';
  return odd > even ? 'utf-16le' : 'utf-16be';
}

function decodeStrictly(bytes: Uint8Array, encoding: Encoding): string | null {
  return tryOr(() => new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes), null);
}

function explainInvalid(bytes: Uint8Array, encoding: Encoding, firstLine: number): string {
  if (encoding !== 'utf-8') return 'begins as UTF-16, but is cut off or continues in another encoding';
  let line = firstLine;
  for (let start = 0, end = bytes.indexOf(10); end !== -1; end = bytes.indexOf(10, start)) {
    if (decodeStrictly(bytes.subarray(start, end), encoding) === null) break;
    start = end + 1;
    line += 1;
  }
  return `is not valid UTF-8: line ${line} is damaged or in another encoding, such as Windows-1252`;
}

export function lineAt(text: string, index: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at !== -1 && at < index; at = text.indexOf('\n', at + 1)) line += 1;
  return line;
}
