import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

const usualBytes = 16_384;
/** A loop that logs each attempt to reconnect could fill the disk of the cluster. */
const largestBytes = 128 * 1024 * 1024;

/** Takes the output of programs. Unlike pipes, one file keeps the order of both streams, and is complete even if a daemon holds it open. */
export class OutputFile {
  readonly stdio: ['ignore', number, number];
  readonly #file: number;
  readonly #timer: NodeJS.Timeout;
  readonly #hide: (text: string) => string;
  #droppedBytes = 0;

  constructor(dir: string, hide: (text: string) => string = (text) => text) {
    this.#hide = hide;
    const path = join(dir, `program-output-${randomUUID()}`);
    this.#file = openSync(path, 'ax+', 0o600);
    this.stdio = ['ignore', this.#file, this.#file];
    rmSync(path);
    this.#timer = setInterval(() => this.#trim(), 250).unref();
  }

  /** All bytes so far, also those that the file has dropped. */
  get size(): number {
    return this.#droppedBytes + fstatSync(this.#file).size;
  }

  /** The text has no colours, and a long one is cut. A cut takes its whole word, which may be a URL with a password. */
  read(since = 0, keeps: 'end' | 'both-ends' = 'end', keptBytes = usualBytes): string {
    const from = Math.max(0, since - this.#droppedBytes);
    const { size } = fstatSync(this.#file);
    if (size - from <= keptBytes) return this.#readPart(from, keptBytes);
    const tailBytes = keeps === 'end' ? keptBytes : keptBytes / 2;
    const head = this.#readPart(from, keptBytes - tailBytes).replace(/\S{1,300}$/, '');
    return `${head}…${this.#readPart(size - tailBytes, tailBytes).replace(/^\S{1,300}/, '')}`;
  }

  close(): void {
    clearInterval(this.#timer);
    closeSync(this.#file);
  }

  /** The programs append, so they go on at the new end. */
  #trim(): void {
    const { size } = fstatSync(this.#file);
    if (size <= largestBytes) return;
    const end = this.read();
    ftruncateSync(this.#file);
    this.#droppedBytes += size - writeSync(this.#file, end);
  }

  #readPart(at: number, length: number): string {
    const bytes = Buffer.alloc(length);
    const text = bytes.toString('utf8', 0, readSync(this.#file, bytes, 0, length, at));
    return this.#hide(stripVTControlCharacters(text));
  }
}
