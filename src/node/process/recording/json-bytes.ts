/**
 * Writes lists as JSON straight into a buffer: after `add(['got', 7])` and `add([8])`, `take` returns `["got",7],[8]`. Long
 * strings are truncated, unless they are inside an object.
 *
 * This exists for speed, because a node records every message. If it kept the records for one `JSON.stringify`, the garbage
 * collector would have to copy them all, and a call of `JSON.stringify` for each record takes several times as long as this.
 */
import { maxNoteCharacters, shortenForNote } from '../../../replication/messages/message-notes.ts';

const quote = 0x22;
const comma = 0x2c;
const zero = 0x30;
const opening = 0x5b;
const backslash = 0x5c;
const closing = 0x5d;
const ellipsis = Buffer.from('…');
/** Room for any number or plain text, with its punctuation. */
const plainBytes = maxNoteCharacters + 16;
const firstBytes = 16 * 1024;
const maxKeptBytes = 256 * 1024;

export class JsonBytes {
  #bytes = Buffer.allocUnsafeSlow(firstBytes);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  add(item: readonly unknown[]): void {
    this.#length = this.#writeList(item, this.#length);
  }

  /** Returns the items with commas between them, and begins anew. The next `add` overwrites the result. */
  take(): Buffer {
    const items = this.#bytes.subarray(0, Math.max(0, this.#length - 1));
    if (this.#bytes.length > maxKeptBytes) this.#bytes = Buffer.allocUnsafeSlow(firstBytes);
    this.#length = 0;
    return items;
  }

  /** Like the other methods that write, it puts a comma after the value and returns the offset after that. */
  #writeList(list: readonly unknown[], from: number): number {
    let at = from;
    this.#makeRoom(at, plainBytes)[at++] = opening;
    for (let i = 0; i < list.length; i += 1) {
      const value = list[i];
      if (typeof value === 'string') at = this.#writeText(value, at);
      else if (typeof value === 'number') at = this.#writeNumber(value, at);
      else at = Array.isArray(value) ? this.#writeList(value, at) : this.#writeOther(value, at);
    }
    // The bracket replaces the last comma.
    if (list.length > 0) at -= 1;
    const bytes = this.#makeRoom(at, plainBytes);
    bytes[at] = closing;
    bytes[at + 1] = comma;
    return at + 2;
  }

  #writeNumber(value: number, at: number): number {
    if (!Number.isSafeInteger(value) || value < 0) return this.#writeOther(value, at);
    const bytes = this.#makeRoom(at, plainBytes);
    let end = at + 1;
    for (let limit = 10; limit <= value; limit *= 10) end += 1;

    // The digits are written from the right. The low nine and the rest are divided separately, because the processor
    // divides integers of 32 bits much faster.
    const high = Math.floor(value / 1e9);
    for (let i = end - 1, rest = (value - high * 1e9) | 0; i >= at; i -= 1) {
      if (i === end - 10) rest = high | 0;
      const tenth = (rest / 10) | 0;
      bytes[i] = zero + rest - tenth * 10;
      rest = tenth;
    }
    bytes[end] = comma;
    return end + 1;
  }

  #writeText(text: string, from: number): number {
    const bytes = this.#makeRoom(from, plainBytes);
    const length = Math.min(text.length, maxNoteCharacters);
    let at = from;
    bytes[at++] = quote;
    for (let i = 0; i < length; i += 1) {
      const code = text.charCodeAt(i);
      // Anything but plain ASCII takes the slow path.
      if (code < 0x20 || code > 0x7e || code === quote || code === backslash)
        return this.#writeOther(shortenForNote(text), from);
      bytes[at++] = code;
    }
    if (text.length > length) for (let i = 0; i < ellipsis.length; i += 1) bytes[at++] = ellipsis[i]!;
    bytes[at] = quote;
    bytes[at + 1] = comma;
    return at + 2;
  }

  #writeOther(value: unknown, at: number): number {
    const json = `${JSON.stringify(value ?? null)},`;
    return at + this.#makeRoom(at, 3 * json.length).write(json, at);
  }

  #makeRoom(at: number, more: number): Buffer {
    if (at + more > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * (at + more));
    return this.#bytes;
  }
}
