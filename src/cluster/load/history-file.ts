/**
 * Writes the history of a load while it happens, in Jepsen's form: a header, and then two JSON lines for each operation.
 *
 *     {"type":"invoke","process":0,"f":"write","key":"k","value":1,…}    before the operation is sent
 *     {"type":"ok","process":0,"f":"write","key":"k","value":1,…}        after its response; or `fail`, or `info` (unknown outcome)
 *
 * So the order of the lines is real-time order. However the process ends, the file is a valid history, except that its last
 * line may be torn. The header's `appended` tells readers to skip such a line. A full disk makes the methods throw.
 */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { stateFileError } from '../control/errors/errors.ts';
import { logLine } from '../../verify/history/logs.ts';
import type { Header, LogRecord, Operation, OperationOutcome } from '../../verify/history/operation.ts';
import { happenedLine, type Happening } from '../../verify/history/setup.ts';
import type { Value } from '../../verify/history/value.ts';

/** The fields of an operation that are known when it begins. */
export interface Begun {
  readonly process: number;
  readonly session: string;
  /** The function, such as `read` or `write`. */
  readonly f: string;
  readonly key: string | null;
  readonly value: Value;
  readonly final?: true;
}

/** An operation that has begun. `ended` records its outcome. */
export interface OpenOperation {
  readonly startMs: number;
  /** `at` and `floor` place an acknowledged write in the log; see `Operation`. */
  ended(
    outcome: OperationOutcome,
    node: string | null,
    value: Value,
    at?: string | null,
    floor?: number,
  ): Operation;
}

/**
 * The longest time that a line waits to be written. If the process is killed, only the lines of this time are lost,
 * and they are the last ones.
 */
const waitMs = 20;

export class HistoryFile {
  readonly path: string;
  readonly #file: number;
  readonly #nowMs: () => number;
  #lines = '';
  #timer: NodeJS.Timeout | null = null;
  #failure: Error | null = null;
  #events = 0;
  #operations = 0;
  #writtenBytes = 0;

  /** `header` may have fields that checkers do not use. */
  constructor(path: string, header: Header & Readonly<Record<string, unknown>>, nowMs: () => number) {
    this.path = path;
    this.#nowMs = nowMs;
    try {
      this.#file = openSync(path, 'wx', 0o600);
    } catch (error) {
      throw stateFileError(path, error);
    }
    this.#write({ schema: 'replab.history/1', ...header });
    this.flush();
  }

  /** About the size of the file, with the lines that wait. */
  get bytes(): number {
    return this.#writtenBytes + this.#lines.length;
  }

  begin({ process, session, f, key, value, final }: Begun): OpenOperation {
    const id = this.#operations;
    const start = this.#events;
    const startMs = this.#nowMs();
    const identity = {
      process,
      ...(session === String(process) ? {} : { session }),
      f,
      ...(key !== null && { key }),
    };
    const finalFlag = final === undefined ? {} : { final };
    this.#operations += 1;
    this.#events += 1;
    this.#write({ type: 'invoke', ...identity, value, time: nanoseconds(startMs), ...finalFlag });
    return {
      startMs,
      ended: (outcome, node, output, at = null, floor) => {
        const end = this.#events;
        const endMs = this.#nowMs();
        const recordedValue = outcome === 'ok' ? output : value;
        this.#events += 1;
        const origin = { ...(node === null ? {} : { node }), ...(at === null ? {} : { at, floor }) };
        this.#write({
          type: outcome,
          ...identity,
          value: recordedValue,
          time: nanoseconds(endMs),
          ...origin,
          ...finalFlag,
        });

        // An operation with an unknown outcome may take effect at any later time, so it has no end.
        const isOpen = outcome === 'info';
        return {
          id,
          process,
          session,
          f,
          key,
          input: value,
          output: recordedValue,
          outcome,
          start,
          end: isOpen ? Infinity : end,
          startMs,
          endMs: isOpen ? null : endMs,
          node,
          final: final === true,
          ...(at === null ? {} : { at }),
          line: start + 2, // Lines count from 1, and the header is the first.
        };
      },
    };
  }

  /** Records the contents of the logs, once all operations are over. */
  endWith(logs: readonly LogRecord[]): void {
    for (const record of logs) this.#write(logLine(record));
  }

  /** Records the events of the cluster, once all operations are over. */
  endWithHappened(happened: readonly Happening[]): void {
    this.#write(happenedLine(happened));
  }

  /** Writes the waiting lines. */
  flush(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    const lines = this.#lines;
    this.#lines = '';
    if (lines === '' || this.#failure !== null) return;
    try {
      // Not `writeSync`: on a disk that fills up, it writes a part of the text and reports no error.
      writeFileSync(this.#file, lines);
      this.#writtenBytes += Buffer.byteLength(lines);
    } catch (error) {
      this.#failure = stateFileError(this.path, error);
    }
  }

  /** Closes the file. Throws the error of an earlier write, if there was one. */
  close(): void {
    this.flush();
    const failure = this.#failure;
    this.#failure ??= new Error('the history is closed');
    closeSync(this.#file);
    if (failure !== null) throw failure;
  }

  #write(line: object): void {
    if (this.#failure !== null) throw this.#failure;
    this.#lines += `${JSON.stringify(line)}\n`;
    this.#timer ??= setTimeout(() => this.flush(), waitMs);
  }
}

function nanoseconds(ms: number): number {
  return Math.round(ms * 1e6);
}
