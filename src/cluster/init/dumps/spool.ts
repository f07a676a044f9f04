import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inputLimits } from '../../../lib/input-limits.ts';
import { messageOf } from '../../../lib/text.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { tooLarge } from '../../user-files/read.ts';
import type { DumpText } from './contract.ts';

const memoryBytes = 4 * 2 ** 20;

/**
 * Keeps the files of one command, so that a pipe can be read twice, and a file cannot change after its check. Beyond a
 * few megabytes it uses a temporary file. That file has no name, so it goes away also if the process is killed.
 * If it cannot be created, all bytes stay in memory.
 */
export class Spool {
  /** The first bytes; once the file exists, the space for a read. */
  #memory = Buffer.allocUnsafeSlow(memoryBytes);
  #fd: number | null = null;
  #length = 0;

  /** Returns all that `fill` writes. Throws `over-limit`. */
  async store(source: string, fill: (write: (bytes: Buffer) => void) => Promise<void>): Promise<DumpText> {
    const start = this.#length;
    await fill((bytes) => {
      if (this.#length - start + bytes.length > inputLimits.dump.bytes)
        throw tooLarge(source, inputLimits.dump);
      try {
        this.#append(bytes);
      } catch (error) {
        const message = `replab cannot keep a copy of ${source} in ${tmpdir()}: ${messageOf(error)}. Set TMPDIR to a folder that has room for it.`;
        throw new ReplabError('usage', { message });
      }
    });
    const length = this.#length - start;
    return { length, read: (from, to) => this.#read(start + from, start + Math.min(to, length)) };
  }

  close(): void {
    if (this.#fd !== null) closeSync(this.#fd);
    this.#fd = null;
  }

  #append(bytes: Buffer): void {
    if (this.#fd === null && this.#length + bytes.length > this.#memory.length) {
      const path = join(tmpdir(), `replab-dump-${randomUUID()}`);
      this.#fd = tryOr(() => openSync(path, 'wx+', 0o600), null);
      if (this.#fd === null) this.#memory = Buffer.concat([this.#memory], 2 * (this.#length + bytes.length));
      else {
        unlinkSync(path);
        writeFileSync(this.#fd, this.#memory.subarray(0, this.#length));
      }
    }
    if (this.#fd === null) bytes.copy(this.#memory, this.#length);
    else writeFileSync(this.#fd, bytes);
    this.#length += bytes.length;
  }

  #read(from: number, to: number): string {
    if (to <= from) return '';
    if (this.#fd === null) return this.#memory.toString('latin1', from, to);
    const space = to - from > memoryBytes ? Buffer.allocUnsafeSlow(to - from) : this.#memory;
    return space.toString('latin1', 0, readSync(this.#fd, space, 0, to - from, from));
  }
}
