/**
 * Finds the ends of a Redis client's commands. It keeps only the starts of the first words, so a command may have any size.
 * In `*2\r\n$3\r\nGET\r\n$1\r\nx\r\n`, `scan` stops with `name` behind GET, and with `end` behind x. An inline command such
 * as `GET x\r\n` has the same two stops.
 */
import { spellingLimits } from '../../statements/commit-values.ts';
import { splitInline } from './command-text.ts';
import { readLatin1, writeLatin1 } from '../latin1.ts';

/** The scanner keeps only the first words of a command, and only their starts. */
const keptWords = 32;
const wordBytes = 128;
/** A script is kept whole, for its hash. */
const scriptBytes = 1024 * 1024;
const sqlBytes = 2048;
/** The limits of Redis. */
const maxWords = 2 ** 31 - 1;
const inlineBytes = 64 * 1024;

/**
 * `more`: the bytes are used up. `name`: the first word is known. `end`: the command is complete. `blank`: an empty
 * command, which gets no reply. `garbage`: this is not RESP.
 */
export type RequestStop = 'more' | 'name' | 'end' | 'blank' | 'garbage';

export class RequestScanner {
  /** Where `scan` has stopped in its bytes. */
  offset = 0;
  /** The name of the current command in upper case. */
  name = '';
  /** The number of all arguments, also of those that are not kept. */
  argCount = 0;
  /** `sweep` records a trace. It compares values, and so needs more of each word. */
  isTraced = false;
  /**
   * What comes next: the line `*2` (`count`), the `$` and the `length` of a word, or the `word`. `named`: it has stopped at
   * the name.
   */
  #state: 'start' | 'inline' | 'count' | 'dollar' | 'length' | 'word' | 'named' = 'start';
  #line = '';
  #missingWords = 0;
  /** The bytes up to the end of the current word, with its CRLF. */
  #missingBytes = 0;
  /** How many of them are kept. */
  #wantedBytes = 0;
  #kept = new Uint8Array(256);
  #keptBytes = 0;
  /** Where each word ends in `#kept`. */
  #ends: number[] = [];

  get isBeforeName(): boolean {
    return this.#state === 'start' || this.#ends.length === 0;
  }

  /** The kept part of a word of the current command; the name is word 0. */
  wordBytes(index: number): Uint8Array {
    return this.#kept.subarray(this.#ends[index - 1] ?? 0, this.#ends[index] ?? 0);
  }

  /** `wordBytes` as latin1 text. */
  word(index: number): string {
    const from = this.#ends[index - 1] ?? 0;
    return readLatin1(this.#kept, from, Math.min(this.#ends[index] ?? 0, from + sqlBytes));
  }

  readonly readArgs = (): readonly string[] => this.#ends.slice(1).map((_, i) => this.word(i + 1));

  /** Reads on to the next stop. After `name`, call it again even if no bytes are left. */
  scan(bytes: Uint8Array, from: number): RequestStop {
    this.offset = from;
    let stop = this.#state === 'named' ? this.#goToNextWord() : 'more';
    while (stop === 'more' && this.offset < bytes.length) stop = this.#step(bytes);
    return stop;
  }

  #step(bytes: Uint8Array): RequestStop {
    if (this.#state === 'word') return this.#readWord(bytes);
    if (this.#state === 'dollar') {
      this.#state = 'length';
      return bytes[this.offset++] === 0x24 ? 'more' : 'garbage';
    }
    if (this.#state === 'start') {
      this.#ends = [];
      this.#keptBytes = 0;
      this.#state = bytes[this.offset] === 0x2a ? 'count' : 'inline';
      if (this.#state === 'count') this.offset += 1;
    }

    // All other states read a line.
    const limit = this.#state === 'inline' ? inlineBytes : 16;
    while (this.offset < bytes.length) {
      const byte = bytes[this.offset++]!;
      if (byte === 10) return this.#endLine();
      // Binary protocols such as TLS may never send a line feed.
      if (byte < 9 || this.#line.length === limit) return 'garbage';
      this.#line += String.fromCharCode(byte);
    }
    return 'more';
  }

  #endLine(): RequestStop {
    const line = this.#line;
    this.#line = '';
    if (this.#state === 'inline') return this.#takeInline(line);
    if (!/^-?\d+\r$/.test(line)) return 'garbage';
    const number = Number.parseInt(line, 10);
    if (this.#state === 'count') {
      if (number > maxWords) return 'garbage';
      this.#missingWords = number;
      this.argCount = number - 1;
      this.#state = number > 0 ? 'dollar' : 'start';
      return number > 0 ? 'more' : 'blank';
    }

    // It is the length of a word.
    if (number < 0 || (this.#ends.length === 0 && number > inlineBytes)) return 'garbage';
    this.#missingBytes = number + 2;
    this.#wantedBytes = Math.min(number, this.#countBytesToKeep());
    this.#state = 'word';
    return 'more';
  }

  #countBytesToKeep(): number {
    const index = this.#ends.length;
    if ((index === 1 && this.name === 'EVAL') || (index === 2 && this.name === 'SCRIPT')) return scriptBytes;
    if (index === 1 && this.name === 'RL.SQL') return sqlBytes;
    if (index >= keptWords) return 0;
    return this.isTraced ? spellingLimits.valueBytes : wordBytes;
  }

  #takeInline(line: string): RequestStop {
    const words = splitInline(line);
    if (words === null) return 'garbage';
    this.#state = 'start';
    if (words.length === 0) return 'blank';
    for (const word of words.slice(0, keptWords)) {
      this.#keep(writeLatin1(word), 0, word.length);
      this.#ends.push(this.#keptBytes);
    }
    this.argCount = words.length - 1;
    this.#missingWords = 0;
    return this.#stopAtName();
  }

  #readWord(bytes: Uint8Array): RequestStop {
    const length = Math.min(this.#missingBytes, bytes.length - this.offset);
    const wanted = Math.min(length, this.#wantedBytes);
    this.#keep(bytes, this.offset, wanted);
    this.#wantedBytes -= wanted;
    this.#missingBytes -= length;
    this.offset += length;
    if (this.#missingBytes > 0) return 'more';
    this.#missingWords -= 1;
    if (this.#ends.length < keptWords) this.#ends.push(this.#keptBytes);
    return this.#ends.length === 1 ? this.#stopAtName() : this.#goToNextWord();
  }

  #keep(bytes: Uint8Array, from: number, length: number): void {
    if (this.#keptBytes + length > this.#kept.length) {
      const larger = new Uint8Array((this.#keptBytes + length) * 2);
      larger.set(this.#kept);
      this.#kept = larger;
    }
    for (let i = 0; i < length; i++) this.#kept[this.#keptBytes++] = bytes[from + i]!;
  }

  #stopAtName(): RequestStop {
    this.name = this.word(0).toUpperCase();
    this.#state = 'named';
    return 'name';
  }

  #goToNextWord(): RequestStop {
    this.#state = this.#missingWords === 0 ? 'start' : 'dollar';
    return this.#missingWords === 0 ? 'end' : 'more';
  }
}
