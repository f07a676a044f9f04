const none = new Uint8Array(0);

/** Gathers copies of bytes, so that a few of them do not keep a large chunk alive. */
export class ByteBuffer {
  length = 0;
  #bytes = none;

  add(bytes: Uint8Array, from = 0, to = bytes.length): void {
    const length = this.length + to - from;
    if (length > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(length, 2 * this.length));
      if (this.length > 0) grown.set(this.#bytes);
      this.#bytes = grown;
    }
    // For a few bytes, a loop is faster than creating a subarray.
    if (to - from > 64) this.#bytes.set(bytes.subarray(from, to), this.length);
    else for (let at = from; at < to; at += 1) this.#bytes[this.length + at - from] = bytes[at]!;
    this.length = length;
  }

  peek(): Uint8Array {
    return this.length === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.length);
  }

  take(): Uint8Array {
    const bytes = this.peek();
    this.#bytes = none;
    this.length = 0;
    return bytes;
  }
}

/**
 * Joins the bytes that are added between two flushes into one write. Adjacent ranges of one chunk are merged: after
 * `add(chunk, 0, 5)` and `add(chunk, 5, 9)`, `flush` writes a view of the chunk, and nothing is copied.
 */
export class ByteOutbox {
  readonly #write: (bytes: Uint8Array) => void;
  /** Copies of all that was added before the latest range. */
  readonly #earlier = new ByteBuffer();
  /** The latest range, from `#from` to `#to`. It is copied only if a range follows that does not continue it. */
  #chunk: Uint8Array = none;
  #from = 0;
  #to = 0;

  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  add(bytes: Uint8Array, from = 0, to = bytes.length): void {
    if (from === to) return;
    if (bytes !== this.#chunk || from !== this.#to) {
      this.#earlier.add(this.#chunk, this.#from, this.#to);
      this.#chunk = bytes;
      this.#from = from;
    }
    this.#to = to;
  }

  flush(): void {
    const chunk = this.#chunk;
    if (chunk === none) return;
    const last = this.#to - this.#from === chunk.length ? chunk : chunk.subarray(this.#from, this.#to);
    this.#chunk = none;
    this.#from = this.#to = 0;
    if (this.#earlier.length === 0) return this.#write(last);
    this.#earlier.add(last);
    this.#write(this.#earlier.take());
  }
}
