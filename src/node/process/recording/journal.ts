/**
 * A rotating log for the recording of a cluster. The journal `n1` appends lines to `n1.1.ndjson`, then to `n1.2.ndjson`,
 * and so on. Each file gets an eighth of the limit, and the oldest files are deleted to stay within it.
 *
 * The recording must not hurt the cluster, so a writer never throws: if the disk is nearly full or refuses a line, the line
 * is dropped. After an error it begins a new file, so a torn line is always the last one of its file.
 */
import { closeSync, openSync, readdirSync, rmSync, statfsSync, statSync, writevSync } from 'node:fs';
import { join } from 'node:path';

/** Tells a process where and how much it records. */
export interface RecordingTarget {
  /** The folder. It exists already: a writer never creates it, because the cluster may have been removed. */
  readonly dir: string;
  /** The origin of the recording clock, as a reading of the machine's monotonic clock. */
  readonly zeroMs: number;
  /** The limit for all files of this writer together. */
  readonly mostBytes: number;
}

export interface JournalFile {
  readonly path: string;
  /** Counts from 1. If the first file has a higher number, older ones were deleted. */
  readonly number: number;
}

/** The number of files among which the limit is divided. */
const filesPerJournal = 8;
/** The journal leaves this much of the disk to the data of the nodes. */
const spareBytes = 64 * 1024 * 1024;
const checkEveryBytes = 256 * 1024;
/** After a failure, the journal drops lines for this long. */
const retryMs = 1000;
const newline = Buffer.from('\n');

/** The files of all journals in a folder, by the name of the journal, the oldest first. */
export function listJournals(dir: string): ReadonlyMap<string, readonly JournalFile[]> {
  const files = readdirSync(dir).flatMap((file) => {
    const [, name, number] = /^([\w-]+)\.(\d+)\.ndjson$/.exec(file) ?? [];
    return name === undefined ? [] : [{ name, path: join(dir, file), number: Number(number) }];
  });
  return Map.groupBy(
    files.toSorted((a, b) => a.number - b.number),
    ({ name }) => name,
  );
}

export class LineJournal {
  readonly #target: RecordingTarget;
  readonly #name: string;
  #file: number | null = null;
  #bytes = 0;
  #checkAtBytes = 0;
  #retryAt = 0;

  constructor(target: RecordingTarget, name: string) {
    this.#target = target;
    this.#name = name;
  }

  /** `createLine` learns whether its line is the first of a file. Returns false if the line was dropped. */
  append(createLine: (isFirst: boolean) => string | readonly Buffer[]): boolean {
    if (this.#file === null && performance.now() < this.#retryAt) return false;
    try {
      if (this.#bytes >= this.#target.mostBytes / filesPerJournal) this.close();
      if (this.#bytes >= this.#checkAtBytes) this.#requireFreeSpace();
      this.#file ??= this.#openNext();
      const line = createLine(this.#bytes === 0);
      const pieces = typeof line === 'string' ? [Buffer.from(line), newline] : [...line, newline];
      const bytes = pieces.reduce((sum, { length }) => sum + length, 0);
      if (writevSync(this.#file, pieces) < bytes) throw new Error('the line is torn');
      this.#bytes += bytes;
      return true;
    } catch {
      this.close();
      this.#retryAt = performance.now() + retryMs;
      return false;
    }
  }

  /** The next line begins a new file. */
  close(): void {
    const file = this.#file;
    this.#file = null;
    this.#bytes = 0;
    this.#checkAtBytes = 0;
    try {
      if (file !== null) closeSync(file);
    } catch {
      // The descriptor is free even after an error.
    }
  }

  #requireFreeSpace(): void {
    const { bavail, bsize } = statfsSync(this.#target.dir);
    if (bavail * bsize < spareBytes) throw new Error('the disk is nearly full');
    this.#checkAtBytes = this.#bytes + checkEveryBytes;
  }

  #openNext(): number {
    const { dir, mostBytes: maxBytes } = this.#target;
    const files = listJournals(dir).get(this.#name) ?? [];
    const newest = files.at(-1);

    // The new file gets its share first, and then the others from the newest on.
    let bytes = maxBytes / filesPerJournal;
    for (const { path } of files.toReversed()) {
      // Even an empty file takes a block, and counting it limits the number of files.
      bytes += Math.max(4096, statSync(path).size);
      if (bytes > maxBytes && path !== newest?.path) rmSync(path);
    }

    return openSync(join(dir, `${this.#name}.${(newest?.number ?? 0) + 1}.ndjson`), 'wx', 0o600);
  }
}
