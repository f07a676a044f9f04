import { takeBulk, takeLine, type RespFeed, type TextBytes, type TextEncoding } from './feed.ts';
import { pairsOf, type RespValue } from './value.ts';

const respNull: RespValue = { kind: 'null' };

const bounds = {
  bulkBytes: 64 * 1024 * 1024,
  /** The items of a reply, with those of nested arrays. */
  items: 4 * 1024 * 1024,
  replyBytes: 256 * 1024 * 1024,
  depth: 16,
  lineBytes: 64 * 1024,
};

/** The longest string of V8. */
const maxStringBytes = 2 ** 29 - 24;

/** A real Redis has values of up to 512 MB, errors that quote them, and collections of any size. */
const redisBounds = {
  ...bounds,
  bulkBytes: maxStringBytes,
  lineBytes: maxStringBytes,
  items: 2 ** 32 - 1,
  replyBytes: 2 ** 31,
};

export type DecodedReply =
  | { readonly type: 'reply'; readonly value: RespValue }
  /** The stream is not RESP, or beyond the bounds. Close the connection. */
  | { readonly type: 'fault'; readonly detail: string };

/** An incomplete array or map. The items of a map are its keys and values in turn. */
interface Collection {
  readonly kind: 'array' | 'map';
  readonly size: number;
  readonly items: RespValue[];
}

/** The result of reading a line or a bulk. `more`: it was a length, and the content comes next. */
type Step = RespValue | 'more' | null | Extract<DecodedReply, { type: 'fault' }>;

/** Reads the replies of a node: RESP 2, and null and map of RESP 3. */
export class RespReplyParser {
  readonly #feed: RespFeed;
  readonly #open: Collection[] = [];
  /** The length of the next bulk, or -1 when a line comes next. */
  #bulkBytes = -1;
  /** The items and bytes of the current reply so far. */
  #items = 0;
  #bytes = 0;
  #fault: DecodedReply | null = null;
  readonly #encoding: TextEncoding;
  readonly #bounds: typeof bounds;

  /** `latin1` is for a real Redis: a bulk has one character for each byte, so that bytes that are no UTF-8 survive. */
  constructor(feed: RespFeed, encoding: TextEncoding) {
    this.#feed = feed;
    this.#encoding = encoding;
    this.#bounds = encoding === 'latin1' ? redisBounds : bounds;
  }

  push(chunk: TextBytes): void {
    if (this.#fault === null) this.#feed.push(chunk);
  }

  /** Returns the next complete reply, or null if more bytes are needed. After a fault it always returns that fault. */
  next(): DecodedReply | null {
    if (this.#fault !== null) return this.#fault;
    for (;;) {
      const step = this.#bulkBytes < 0 ? this.#readLine() : this.#readBulk();
      if (step === null) return null;
      if (step === 'more') continue;
      if ('type' in step) {
        this.#fault = step;
        this.#feed.clear();
        this.#open.length = 0;
        return step;
      }
      const whole = this.#addValue(step);
      if (whole === null) continue;
      this.#items = this.#bytes = 0;
      return { type: 'reply', value: whole };
    }
  }

  #readLine(): Step {
    const line = takeLine(this.#feed, this.#bounds.lineBytes, 'utf8');
    if (line === null) return null;
    if (line === false) return fault('a line that is too long');
    const rest = line.slice(1);
    switch (line[0]) {
      case '+':
        return { kind: 'simple', text: rest };
      case '-':
        return { kind: 'error', text: rest };
      case ':':
        return /^-?\d{1,19}$/.test(rest) ? { kind: 'integer', value: rest } : fault('a malformed integer');
      case '_':
        return respNull;
      case '$':
      case '*':
      case '%':
        return this.#readLength(line[0], rest);
      default:
        return fault(`a reply that begins with ${JSON.stringify(line.slice(0, 8))}`);
    }
  }

  #readLength(type: '$' | '*' | '%', rest: string): Step {
    if (rest === '-1' && type !== '%') return respNull;
    const size = /^\d{1,10}$/.test(rest) ? Number(rest) : Infinity;
    if (size > (type === '$' ? this.#bounds.bulkBytes : this.#bounds.items))
      return fault(`a length of ${rest}`);
    if (type === '$') {
      this.#bulkBytes = size;
      this.#bytes += size;
      return this.#bytes > this.#bounds.replyBytes ? fault('a reply that is too large') : 'more';
    }
    this.#items += size;
    if (this.#items > this.#bounds.items) return fault('a reply with too many items');
    if (size === 0) return type === '*' ? { kind: 'array', items: [] } : { kind: 'map', pairs: [] };
    if (this.#open.length === bounds.depth) return fault(`more than ${bounds.depth} levels of arrays`);
    if (type === '*') this.#open.push({ kind: 'array', size, items: [] });
    else this.#open.push({ kind: 'map', size: size * 2, items: [] });
    return 'more';
  }

  #readBulk(): Step {
    const text = takeBulk(this.#feed, this.#bulkBytes, this.#encoding);
    if (text === null) return null;
    if (text === false) return fault('a bulk longer than its length');
    this.#bulkBytes = -1;
    return { kind: 'bulk', text };
  }

  /** Adds a value to the innermost incomplete collection. Returns the outermost value once it is complete. */
  #addValue(part: RespValue): RespValue | null {
    let value = part;
    for (;;) {
      const open = this.#open.at(-1);
      if (open === undefined) return value;
      open.items.push(value);
      if (open.items.length < open.size) return null;
      this.#open.pop();
      value =
        open.kind === 'array'
          ? { kind: 'array', items: open.items }
          : { kind: 'map', pairs: pairsOf(open.items) };
    }
  }
}

function fault(detail: string): Extract<DecodedReply, { type: 'fault' }> {
  return { type: 'fault', detail };
}
