/**
 * Finds the ends of a Redis server's replies, in RESP2 and RESP3. It builds no values, so its memory is the same for any size
 * and depth: it only counts the values that are still missing. `*2` replaces one missing value by two, and `:1` supplies one.
 *
 * It keeps the few bytes by which the proxy classifies a reply. For the array `subscribe`, `news`, 1, `head` is `*3`,
 * `firstItem` is `subscribe`, and `tail` is `:1`.
 */
import { readLatin1 } from '../latin1.ts';

/** Enough for every number, and for the words that the conversation looks for. */
const keptBytes = 20;

export class ReplyScanner {
  /** Where `scan` has stopped in its bytes. */
  offset = 0;
  /** The start of the first line of the current reply, such as `+OK` or `*3`. */
  head = '';
  /** The start of its first item, if that is a bulk string, such as `message`. */
  firstItem = '';
  /** The start of its last line that has a type, such as `:2`. */
  tail = '';
  /** It contains the flag `write`, as a reply to `COMMAND INFO` does. */
  hasWriteFlag = false;
  #line = '';
  #lines = 0;
  #missingValues = 0;
  /** The bytes up to the end of the current string, with its CRLF. */
  #missingBytes = 0;

  get isBetweenReplies(): boolean {
    return this.#missingValues === 0;
  }

  get isError(): boolean {
    return isErrorHead(this.head);
  }

  /** Reads on to the end of the current reply. */
  scan(bytes: Uint8Array, from: number): 'more' | 'end' | 'garbage' {
    this.offset = from;
    if (this.#missingValues === 0) {
      this.#missingValues = 1;
      this.#lines = 0;
      this.firstItem = '';
      this.hasWriteFlag = false;
    }
    while (this.#missingValues > 0) {
      if (this.offset === bytes.length) return 'more';
      if (this.#missingBytes > 0) this.#skipString(bytes);
      else if (this.#readLine(bytes) && !this.#takeLine()) return 'garbage';
    }
    return 'end';
  }

  #skipString(bytes: Uint8Array): void {
    const length = Math.min(this.#missingBytes, bytes.length - this.offset);
    if (this.#lines === 2) {
      const wanted = Math.min(length, this.#missingBytes - 2, keptBytes - this.firstItem.length);
      this.firstItem += readLatin1(bytes, this.offset, this.offset + wanted);
    }
    this.offset += length;
    this.#missingBytes -= length;
    if (this.#missingBytes === 0) this.#missingValues -= 1;
  }

  /** True when the line is complete. */
  #readLine(bytes: Uint8Array): boolean {
    while (this.offset < bytes.length) {
      const byte = bytes[this.offset++]!;
      if (byte === 10) return true;
      if (byte !== 13 && this.#line.length < keptBytes) this.#line += String.fromCharCode(byte);
    }
    return false;
  }

  /** False if the line is no RESP. */
  #takeLine(): boolean {
    const line = (this.tail = this.#line);
    const type = line[0] ?? ' ';
    this.#line = '';
    if (this.#lines++ === 0) this.head = line;

    // A value of one line: a simple string, error, integer, null, double, boolean or big number.
    if ('+-:_,#('.includes(type) || line === '$-1' || line === '*-1') {
      this.hasWriteFlag ||= line === '+write';
      this.#missingValues -= 1;
      return true;
    }

    // A string ($ = !) has its length in bytes. An array, set or push (* ~ >) has its items, and a map or attribute (% |)
    // its pairs.
    if (!/^[$=!*~%|>]\d{1,15}$/.test(line)) return false;
    const size = Number(line.slice(1));
    if ('$=!'.includes(type)) this.#missingBytes = size + 2;
    else {
      // Attributes come in addition to the expected value. So does a push message inside the reply to EXEC.
      const isExtra = type === '|' || (type === '>' && this.#lines > 1);
      this.#missingValues += ('%|'.includes(type) ? size * 2 : size) - (isExtra ? 0 : 1);
    }
    return true;
  }
}

export function isErrorHead(head: string): boolean {
  return head.startsWith('-') || head.startsWith('!');
}
