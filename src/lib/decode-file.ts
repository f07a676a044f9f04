/**
 * Turns the bytes of a user's text file into text. A byte order mark (BOM) names the encoding, and a file without one is
 * UTF-8. So `FF FE E9 00` and `C3 A9` both give `é`, and `E9`, which is `é` in Latin-1, is refused.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { tryOr } from './try-or.ts';

export interface DecodeOptions {
  /** For text in which a line end can be data, such as a string of SQL. */
  readonly keepLineEnds?: boolean;
  /** For formats that write NUL in a string without an escape, as EDN does. */
  readonly allowNul?: boolean;
}

/** `wrong` continues a sentence that begins with the name of the file. */
export type DecodedFile = { readonly text: string } | { readonly wrong: string };

/** Every runtime has this class, and it is pure. Only its type comes with those of the platform. */
declare const TextDecoder: new (
  encoding: string,
  options: { fatal: true },
) => { decode(bytes: Uint8Array, options: { stream: boolean }): string };

/** Drops the BOM, and ends lines with LF. It never replaces an invalid byte. */
export function decodeFile(bytes: Uint8Array, options: DecodeOptions = {}): DecodedFile {
  return new FileDecoder(bytes, options).decode(bytes, { isLast: true });
}

/** Decodes one file piece by piece. A piece may end inside a character, but inside a CRLF only with `keepLineEnds`. */
export class FileDecoder {
  readonly encoding: string;
  readonly #decoder: InstanceType<typeof TextDecoder>;
  readonly #options: DecodeOptions;
  #isFirst = true;

  /** `head`: the first bytes of the file, which `decode` must get too. */
  constructor(head: Uint8Array, options: DecodeOptions = {}) {
    this.encoding = getBOMEncoding(head) ?? 'utf-8';
    this.#decoder = new TextDecoder(this.encoding, { fatal: true });
    this.#options = options;
  }

  decode(piece: Uint8Array, { isLast }: { readonly isLast: boolean }): DecodedFile {
    const { allowNul = false, keepLineEnds = false } = this.#options;
    let text = tryOr(() => this.#decoder.decode(piece, { stream: !isLast }), null);

    // UTF-16 without a BOM, and UTF-32, decode without an error, but each ASCII character comes with a NUL.
    // Every format begins with ASCII, so the first two characters show that even where NUL is allowed.
    if (text === null || (allowNul ? text.slice(0, 2) : text).includes('\0'))
      return { wrong: 'is not valid UTF-8 text, or has a NUL byte. Save it as plain text in UTF-8' };

    // A tool that converts a file with a BOM, such as iconv, adds a second one.
    if (this.#isFirst) text = text.replace(/^\uFEFF+/, '');
    this.#isFirst = false;
    return { text: keepLineEnds ? text : text.replaceAll(text.includes('\n') ? '\r\n' : '\r', '\n') };
  }
}

export function lineAt(text: string, index: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at !== -1 && at < index; at = text.indexOf('\n', at + 1)) line += 1;
  return line;
}
