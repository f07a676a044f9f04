/**
 * Reads the output of a user's program. A line on standard output is a message. A line on standard error is a state line if
 * it begins with `replab:`, and otherwise goes to the node's log.
 * A program that exceeds a limit, such as 20,000 lines a second, is ended. Back-pressure would hide the mistake, and keep
 * the supervisor busy.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { getHeapStatistics, queryObjects } from 'node:v8';
import { quoteStart, escapeControls } from '../../lib/controls.ts';
import { TokenBucket } from '../../lib/token-bucket.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { ProgramChild } from './child.ts';
import { stateMark } from './known-state.ts';
import { readLines } from './lines.ts';
import { programLimits } from './protocol.ts';

export interface OutputHandlers {
  onMessage(line: string): void;
  onState(line: string): void;
  /** The program has exceeded a limit, and must end. The clause begins with `it`. */
  onExcess(clause: string): void;
}

const tailLines = 12;
const tailCharacters = 200;
/** Shorter lines cannot fill the memory, so their nodes are not blamed for it. */
const shortCharacters = 1000;
const mebibyte = 1024 * 1024;

export class ProgramOutput {
  /** Gives the text on standard output that no line break has followed yet. */
  readonly readUnfinished: () => string;
  readonly #readUnfinishedError: () => string;
  readonly #tail: string[] = [];
  #log: number | null;
  #unlogged = '';
  #loggedBytes = 0;

  constructor({ stdout, stderr }: ProgramChild, logFile: string, handlers: OutputHandlers) {
    this.#log = openSync(logFile, 'a', 0o600);
    this.readUnfinished = readLimited(stdout, 'standard output', handlers.onExcess, (line) => {
      if (line.trim() !== '') handlers.onMessage(line);
    });
    this.#readUnfinishedError = readLimited(stderr, 'standard error', handlers.onExcess, (line) =>
      line.startsWith(stateMark) ? handlers.onState(line) : this.#addToLog(line),
    );
    // This listener comes after that of the lines, so each chunk causes one write.
    stderr.on('data', () => this.#writeLog());
  }

  /** The last lines of standard error. */
  get tail(): readonly string[] {
    return this.#tail.map((line) => escapeControls(line.replaceAll('\t', '  ')));
  }

  /** `fault`: why replab has ended the program. The log gets it too, because errors send the user there. */
  close(fault: string | null): void {
    const unfinished = this.#readUnfinishedError();
    if (unfinished !== '') this.#addToLog(unfinished);
    if (fault !== null) this.#unlogged += `replab ended the program: ${fault}\n`;
    this.#writeLog();
    this.#closeLog();
  }

  #addToLog(line: string): void {
    if (this.#log !== null) this.#unlogged += `${line}\n`;
    if (line.trim() === '') return;
    // Without the copy, the slice would keep the whole line in memory.
    this.#tail.push(Buffer.from(line.slice(0, tailCharacters)).toString());
    if (this.#tail.length > tailLines) this.#tail.shift();
  }

  #writeLog(): void {
    const log = this.#log;
    if (log === null || this.#unlogged === '') return;
    // The disk may be full. The program goes on without its log.
    this.#loggedBytes += tryOr(() => writeSync(log, this.#unlogged), 0);
    this.#unlogged = '';
    if (this.#loggedBytes < programLimits.logBytes) return;
    const last = `replab logs only the first ${programLimits.logBytes / mebibyte} MiB of each process.\n`;
    tryOr(() => writeSync(log, last), 0);
    this.#closeLog();
  }

  #closeLog(): void {
    if (this.#log !== null) closeSync(this.#log);
    this.#log = null;
  }
}

/**
 * Whether the supervisor's heap is more than half full. Lines within all limits can still add up, as when replab keeps
 * a large `token` for each of many clients. This must be seen early, because no `catch` helps once the heap is full.
 */
function isHeapFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  if (used < 0.6 * limit) return false;
  // Garbage must not count. `queryObjects` is called only because it forces a full garbage collection.
  queryObjects(ProgramOutput);
  return getHeapStatistics().used_heap_size > 0.5 * limit;
}

function readLimited(
  stream: Readable,
  name: string,
  onExcess: OutputHandlers['onExcess'],
  onLine: (line: string) => void,
): () => string {
  const { lineBytes, linesPerS, bytesPerS } = programLimits;
  const lines = new TokenBucket(linesPerS, linesPerS, performance.now());
  const bytes = new TokenBucket(bytesPerS, bytesPerS, performance.now());
  const end = (clause: string): void => {
    onExcess(clause);
    stream.destroy();
  };
  return readLines(stream, lineBytes, {
    onLine(line) {
      if (line.length > shortCharacters && isHeapFull())
        return end(`it printed more than replab can keep in memory, such as ${quoteStart(line)}`);
      const now = performance.now();
      if (lines.take(now) && bytes.take(now, line.length)) return onLine(line);
      const limit = `${linesPerS.toLocaleString('en-US')} lines or ${bytesPerS / mebibyte} MiB`;
      end(`it printed more than ${limit} a second on ${name}, such as ${quoteStart(line)}`);
    },
    onTooLong: (start) =>
      end(
        `it printed more than ${lineBytes / mebibyte} MiB on ${name} without a line break: ${quoteStart(start)}`,
      ),
  });
}
