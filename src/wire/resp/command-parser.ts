import { takeBulk, takeLine, type RespFeed, type TextBytes } from './feed.ts';
import { splitInline } from './command-text.ts';

/**
 * Limits of one command. An argument may be a little larger than the values that a store accepts. So such a write gets
 * the error `too-large`, and the connection stays open.
 */
export const respBounds = {
  argumentBytes: 9 * 1024 * 1024,
  commandBytes: 18 * 1024 * 1024,
  arguments: 64 * 1024,
  inlineBytes: 16 * 1024,
} as const;

/** The longest line with a length: `$` or `*` and a number. */
const numberLineBytes = 32;

/** Arguments are bytes as latin1 text; `decodeText` decodes them. */
export type ParsedResp =
  | {
      readonly type: 'command';
      readonly args: readonly string[];
      readonly bytes: number;
      /** The command was a line of text, not an array. */
      readonly inline: boolean;
    }
  /** The rest of the stream cannot be read. The node sends this error and closes the connection. */
  | { readonly type: 'fault'; readonly text: string };

/** Reads the commands of one connection, one at a time: arrays of bulk strings, or inline commands. */
export class RespParser {
  readonly #feed: RespFeed;
  #args: string[] = [];
  #bytes = 0;
  /** The number of missing arguments of the current command; -1 between commands. */
  #missing = -1;
  /** The length of the next argument; -1 when the line with its length comes next. */
  #length = -1;
  #fault: ParsedResp | null = null;

  constructor(feed: RespFeed) {
    this.#feed = feed;
  }

  /** The bytes of an incomplete command: at most one command and one chunk. */
  get heldBytes(): number {
    return this.#feed.length + this.#bytes - Math.max(0, this.#length);
  }

  /** Frees all memory. The parser cannot be used afterwards. */
  clear(): void {
    this.#feed.clear();
    this.#args = [];
    this.#bytes = this.#length = 0;
  }

  push(chunk: TextBytes): void {
    if (this.#fault === null) this.#feed.push(chunk);
  }

  /** Returns the next complete command, or null if more bytes are needed. After a fault it returns only that fault. */
  next(): ParsedResp | null {
    if (this.#fault !== null) return this.#fault;
    for (;;) {
      const parsed = this.#missing < 0 ? this.#readStart() : this.#readArgument();
      if (parsed === 'more') continue;
      if (parsed !== null && parsed.type === 'fault') {
        this.#fault = parsed;
        this.clear();
      }
      return parsed;
    }
  }

  #readStart(): ParsedResp | 'more' | null {
    const feed = this.#feed;
    if (!feed.ensure(1)) return null;
    if (feed.bytes[feed.offset] !== star) return this.#readInline();
    const count = this.#readNumber('invalid multibulk length');
    if (typeof count !== 'number') return count;
    if (count > respBounds.arguments) return fault('invalid multibulk length');
    // Redis ignores an empty array.
    if (count <= 0) return 'more';
    this.#missing = count;
    this.#args = [];
    this.#bytes = 0;
    return 'more';
  }

  #readArgument(): ParsedResp | 'more' | null {
    const feed = this.#feed;
    if (this.#length < 0) {
      if (!feed.ensure(1)) return null;
      if (feed.bytes[feed.offset] !== dollar) return fault("expected '$'");
      const length = this.#readNumber('invalid bulk length');
      if (typeof length !== 'number') return length;
      if (length < 0 || length > respBounds.argumentBytes) return fault('invalid bulk length');
      this.#bytes += length;
      if (this.#bytes > respBounds.commandBytes) return fault('too big command');
      this.#length = length;
    }
    const arg = takeBulk(feed, this.#length, 'latin1');
    if (arg === null) return null;
    if (arg === false) return fault('a bulk is longer than its length');
    this.#args.push(arg);
    this.#length = -1;
    this.#missing -= 1;
    return this.#missing === 0 ? this.#finishCommand(this.#args, this.#bytes, false) : 'more';
  }

  #readInline(): ParsedResp | 'more' | null {
    const line = this.#readLine(respBounds.inlineBytes, 'too big inline request');
    if (typeof line !== 'string') return line;
    if (controlBytes.test(line)) return fault('an inline command holds control characters');
    const args = splitInline(line);
    if (args === null) return fault('unbalanced quotes in request');
    return args.length === 0 ? 'more' : this.#finishCommand(args, line.length, true);
  }

  #finishCommand(args: readonly string[], bytes: number, inline: boolean): ParsedResp {
    this.#missing = -1;
    this.#args = [];
    this.#bytes = 0;
    return { type: 'command', args, bytes, inline };
  }

  /** Reads the decimal number after a type byte. */
  #readNumber(wrong: string): number | ParsedResp | null {
    const { bytes, offset } = this.#feed;
    // Nearly always a few digits and CR LF have arrived together. They need not become text.
    let end = offset + 1;
    let number = 0;
    for (const limit = Math.min(offset + 9, bytes.length); end < limit && isDigit(bytes[end]!); end += 1)
      number = number * 10 + bytes[end]! - zero;
    if (end > offset + 1 && bytes[end] === 13 && bytes[end + 1] === 10) {
      this.#feed.skipLine(end);
      return number;
    }
    const line = this.#readLine(numberLineBytes, wrong);
    if (typeof line !== 'string') return line;
    return /^.-?\d{1,10}$/.test(line) ? Number(line.slice(1)) : fault(wrong);
  }

  #readLine(limit: number, wrong: string): string | ParsedResp | null {
    const line = takeLine(this.#feed, limit, 'latin1');
    return line === false ? fault(wrong) : line;
  }
}

/**
 * All control characters but tab and carriage return. An inline command with one ends the connection. This guards
 * against web pages, which can make a browser send TLS or TURN to a node, with some bytes of their choice. Both
 * protocols begin with control characters, so no line in them is read as a command.
 */
// oxlint-disable-next-line no-control-regex
const controlBytes = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/;
const star = 42;
const dollar = 36;
const zero = 48;

function isDigit(byte: number): boolean {
  return byte >= zero && byte <= zero + 9;
}

function fault(what: string): ParsedResp {
  return { type: 'fault', text: `ERR Protocol error: ${what}` };
}
