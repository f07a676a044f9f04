/**
 * Collects the records of a process, such as those of its messages, and writes them in batches, one line for each:
 *
 *     [crc32,"more",fromUs,toUs,[record,record,…]]
 *
 * A line has all records between its two times, so an empty one proves that nothing happened. Times are microseconds on the
 * recording clock, which all processes of a cluster share. An *urgent* record is written at once if the rate allows, so
 * that it survives a kill. The others wait for a timer.
 */
import { crc32 } from 'node:zlib';
import { TokenBucket } from '../../../lib/token-bucket.ts';
import { createRecordingClock } from './recording-clock.ts';
import { LineJournal, type RecordingTarget } from './journal.ts';
import { JsonBytes } from './json-bytes.ts';

/** An urgent record waits at most this long for its write. */
const urgentWaitMs = 100;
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

export class BatchJournal<R extends readonly unknown[]> {
  readonly #journal: LineJournal;
  readonly #readClockMs: () => number;
  readonly #urgentWrites: TokenBucket;
  readonly #routineWaitMs: number;
  readonly #records = new JsonBytes();
  #fromUs: number;
  #timer: NodeJS.Timeout | null = null;
  #timerMs = Infinity;
  #isWriteQueued = false;
  #hasUrgent = false;
  #isClosed = false;

  /** `routineWaitMs`: how long records that are not urgent may wait, if that is longer than for urgent ones. */
  constructor(target: RecordingTarget, name: string, routineWaitMs = 0) {
    this.#routineWaitMs = Math.max(urgentWaitMs, routineWaitMs);
    this.#journal = new LineJournal(target, name);
    this.#readClockMs = createRecordingClock(target.zeroMs);
    this.#fromUs = this.nowUs();
    this.#urgentWrites = new TokenBucket(urgentWritesPerS, urgentWritesInRow, this.#fromUs / 1000);
    this.#write('begin');
  }

  nowUs(): number {
    return Math.round(this.#readClockMs() * 1000);
  }

  /** An urgent record is written before the event loop goes on, unless there have been too many. */
  add(record: R, nowUs: number, isUrgent: boolean): void {
    this.#records.add(record);
    this.#hasUrgent ||= isUrgent;
    if (this.#isWriteQueued) return;
    const isDue = this.#records.length >= fullBytes || (isUrgent && this.#urgentWrites.take(nowUs / 1000));
    if (!isDue) return this.#writeWithin(isUrgent ? urgentWaitMs : this.#routineWaitMs);
    this.#isWriteQueued = true;
    queueMicrotask(() => this.#write('more'));
  }

  /** Writes now if an urgent record waits. Otherwise it schedules a batch, even an empty one. */
  writeSoon(): void {
    if (this.#hasUrgent) this.#write('more');
    else this.#writeWithin(this.#routineWaitMs);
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
    const records = this.#records.take();
    const fromUs = this.#fromUs;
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
  const match = /^\[(\d+),"(begin|more|end)",(\d+),(\d+),/.exec(line.toString('latin1', 0, 64));
  if (match === null) return null;
  const [head, crc, kind, fromUs, toUs] = match;
  // The checksum covers all that follows `[crc32,`.
  if (crc32(line.subarray(crc!.length + 2)) !== Number(crc)) return null;
  return {
    kind: kind as BatchKind,
    fromUs: Number(fromUs),
    toUs: Number(toUs),
    read: () => JSON.parse(line.toString('utf8', head.length, line.length - 1)) as R[],
  };
}
