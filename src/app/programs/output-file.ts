import { closeSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

const keptBytes = 16_384;

/** Takes the output of programs. Unlike pipes, one file keeps the order of both streams, and is complete even if a daemon holds it open. */
export class OutputFile {
  readonly stdio: ['ignore', number, number];
  readonly #file: number;

  constructor(privateDir: string) {
    const path = join(privateDir, 'program-output');
    this.#file = openSync(path, 'a+', 0o600);
    this.stdio = ['ignore', this.#file, this.#file];
    rmSync(path);
  }

  get size(): number {
    return fstatSync(this.#file).size;
  }

  /** The text has no colours, and a long one is cut. A cut takes its whole word, which may be a URL with a password. */
  read(from = 0, keeps: 'end' | 'both-ends' = 'end'): string {
    const { size } = this;
    if (size - from <= keptBytes) return this.#readPart(from, keptBytes);
    const tailBytes = keeps === 'end' ? keptBytes : keptBytes / 2;
    const head = this.#readPart(from, keptBytes - tailBytes).replace(/\S{1,300}$/, '');
    return `${head}…${this.#readPart(size - tailBytes, tailBytes).replace(/^\S{1,300}/, '')}`;
  }

  close(): void {
    closeSync(this.#file);
  }

  #readPart(at: number, length: number): string {
    const bytes = Buffer.alloc(length);
    return stripVTControlCharacters(bytes.toString('utf8', 0, readSync(this.#file, bytes, 0, length, at)));
  }
}
