import { crc32 } from 'node:zlib';
import { TokenBucket } from '../../../lib/token-bucket.ts';
import { createRecordingClock } from './recording-clock.ts';
import { LineJournal, type RecordingTarget } from './journal.ts';
import { JsonBytes } from './json-bytes.ts';

/** An urgent record waits at most this long for its write. */
const waitMs = 100;
/** Urgent records are written at once, but not more often than this. So a loaded node makes few system calls. */
const urgentWritesPerS = 3;
const urgentWritesInRow = 50;
/** A batch of this size is written at once, so that its memory stays in the cache of the processor. */
const fullBytes = 64 * 1024;
const lineEnd = Buffer.from(']]');

/** The first line of a writer is a `begin`, and the last one is an `end` unless the process was killed. */
export type BatchKind = 'begin' | 'more' | 'end';

/** A line of the journal. It has all records of its writer between the two times. */
export interface Batch<R> {
  readonly kind: BatchKind;
  readonly fromUs: number;
  readonly toUs: number;
  /** Parses the records, which takes most of the time. */
  read(): readonly R[];
}

/** Collects records, and writes them in batches with a checksum. Times are microseconds on the axis. */
export class BatchJournal<R extends readonly unknown[]> {
  readonly #journal: LineJournal;
  readonly #axisMs: () => number;
  readonly #urgentWrites: TokenBucket;
  readonly #calmWaitMs: number;
  readonly #records = new JsonBytes();
  #fromUs: number;
  #timer: NodeJS.Timeout | null = null;
  #timerMs = Infinity;
  #isWriteQueued = false;
  #hasUrgent = false;
  #isClosed = false;

  /** `calmWaitMs` lets records that are not urgent wait longer than the others. */
  constructor(target: RecordingTarget, name: string, calmWaitMs = 0) {
    this.#calmWaitMs = Math.max(waitMs, calmWaitMs);
    this.#journal = new LineJournal(target, name);
    this.#axisMs = createRecordingClock(target.zeroMs);
    this.#fromUs = this.nowUs();
    this.#urgentWrites = new TokenBucket(urgentWritesPerS, urgentWritesInRow, this.#fromUs / 1000);
    this.#write('begin');
  }

  nowUs(): number {
    return Math.round(this.#axisMs() * 1000);
  }

  /** An urgent record is written before the event loop goes on, unless there have been too many. */
  add(record: R, nowUs: number, isUrgent: boolean): void {
    this.#records.add(record);
    this.#hasUrgent ||= isUrgent;
    if (this.#isWriteQueued) return;
    const isDue = this.#records.length >= fullBytes || (isUrgent && this.#urgentWrites.take(nowUs / 1000));
    if (!isDue) return this.#writeWithin(isUrgent ? waitMs : this.#calmWaitMs);
    this.#isWriteQueued = true;
    queueMicrotask(() => this.#write('more'));
  }

  /** Writes urgent records now. Otherwise it writes a batch even without records, which shows that there were none. */
  writeSoon(): void {
    if (this.#hasUrgent) this.#write('more');
    else this.#writeWithin(this.#calmWaitMs);
  }

  close(): void {
    this.#write('end');
    this.#isClosed = true;
    this.#journal.close();
  }

  #writeWithin(ms: number): void {
    if (this.#timerMs <= ms) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timerMs = ms;
    this.#timer = setTimeout(() => this.#write('more'), ms).unref();
  }

  #write(kind: BatchKind): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    const [records, fromUs] = [this.#records.take(), this.#fromUs];
    this.#timer = null;
    this.#timerMs = Infinity;
    this.#isWriteQueued = false;
    this.#hasUrgent = false;
    this.#fromUs = this.nowUs();
    if (this.#isClosed) return;
    this.#journal.append(() => {
      const head = `"${kind}",${fromUs},${this.#fromUs},[`;
      const crc = crc32(lineEnd, crc32(records, crc32(head)));
      return [Buffer.from(`[${crc},${head}`), records, lineEnd];
    });
  }
}

/** Null if the line is damaged. */
export function parseBatch<R>(line: Buffer): Batch<R> | null {
  const head = /^\[(\d+),"(begin|more|end)",(\d+),(\d+),/.exec(line.toString('latin1', 0, 64));
  if (head === null || crc32(line.subarray(head[1]!.length + 2)) !== Number(head[1])) return null;
  return {
    kind: head[2] as BatchKind,
    fromUs: Number(head[3]),
    toUs: Number(head[4]),
    read: () => JSON.parse(line.toString('utf8', head[0].length, line.length - 1)) as R[],
  };
}
