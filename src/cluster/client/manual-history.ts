/**
 * Records single commands, such as `replab put x 1`, in the cluster's history `manual`, so that `replab check` can examine
 * them.
 *
 * As in Jepsen, an operation has two lines: `invoke` before it is sent, and then `ok`, `fail` (it certainly did not happen) or
 * `info` (unknown outcome). If a command dies in between, the operation counts as `info`. Each user is one process of the
 * history, and so is each command without a user. Lines are appended whole, so that those of concurrent commands do not mix.
 */
import {
  closeSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { appendLine } from '../os/append-line.ts';
import { openFile } from '../os/open-file.ts';
import { readRecord } from '../state/cluster-record.ts';
import { errorTable } from '../control/errors/error-table.ts';
import { ReplabError, stateFileError } from '../control/errors/errors.ts';
import { makePrivateDir, manualHistory, paths } from '../state/state-dir.ts';
import type { Header } from '../../verify/history/operation.ts';
import { registerValue, type Value } from '../../verify/history/value.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { roundRecordingTime } from '../../node/process/recording/recording-clock.ts';
import { openRecordingClock } from './recording-clock.ts';
import type { KeyRules } from './mode-rules.ts';

/** An operation in the form that histories use. */
export interface RecordedOp {
  readonly f: 'write' | 'read' | 'delete' | 'incr' | 'cas' | 'edit' | 'txn';
  readonly key: string | null;
  readonly value: Value;
}

/** The end of an operation, with the value that it wrote or read. */
export interface RecordedEnd {
  readonly type: 'ok' | 'fail';
  readonly value: Value;
  readonly node: NodeId;
  /** The position of a write in the replication log. */
  readonly at?: string;
  /** On a database server: an index of that log which the write came after. */
  readonly floor?: number | undefined;
  /** The nodes that took part, in modes that choose them for each key. Checkers ignore this field and those below. */
  readonly replicas?: readonly NodeId[] | undefined;
  /** The position at which a read was made, in modes with a common log. */
  readonly readAt?: string | undefined;
  /** The new value of a counter. */
  readonly result?: string | undefined;
  /** The version vector that the user sent with a write, such as `n1:3, n2:1`; `-` if it had seen no version. */
  readonly context?: string | undefined;
}

export interface RecordOptions {
  /** The cluster's directory. */
  readonly dir: string;
  readonly nodes: readonly NodeId[];
  /** Identifies the cluster's present data: `reset` begins another incarnation. */
  readonly incarnation: string;
  readonly rules: Pick<KeyRules, 'hasSiblings' | 'dropsWrites'>;
  /** The name of the user; null: the command has no user, so it is a process of its own. */
  readonly as: string | null;
  /** The process number from an earlier operation of the same user; null if there is none. */
  readonly process: number | null;
}

export class ManualHistory {
  /** Null if the history cannot be written and the user has no number yet. */
  readonly process: number | null;
  readonly #path: string;
  readonly #as: string | null;
  readonly #recordingMs: () => number;
  readonly #beganMs: number;
  readonly #openError: unknown;

  constructor({ dir, nodes, incarnation, rules, as, process }: RecordOptions) {
    this.#path = paths.history(dir, manualHistory);
    this.#as = as;
    this.#recordingMs = openRecordingClock(dir);
    try {
      makePrivateDir(paths.histories(dir));
      if (!existsSync(this.#path))
        createHistory(this.#path, {
          beganMs: roundRecordingTime(this.#recordingMs()),
          life: incarnation,
          nodes,
          initial: null,
          ...(beganWithBaseline(dir, incarnation) ? { hadData: true } : {}),
          ...(rules.hasSiblings ? { siblings: true } : {}),
          ...(rules.dropsWrites ? { dropsWrites: true } : {}),
        });
      this.process = process ?? nextProcess(paths.manualProcesses(dir));
      this.#beganMs = readBeganMs(this.#path);
      this.#openError = null;
    } catch (error) {
      this.process = process;
      this.#beganMs = 0;
      this.#openError = error;
    }
  }

  /**
   * Runs an operation between its two lines in the history. If `run` throws, the second line is `fail` for a definite
   * error, and else `info`.
   */
  async record<T>(op: RecordedOp, run: () => Promise<T>, endOf: (done: T) => RecordedEnd): Promise<T> {
    let file: number;
    try {
      file = this.#begin({ type: 'invoke', ...op });
    } catch (error) {
      // A write that cannot be recorded is not made, because the history could not explain its value to a later read.
      // A missing read does no harm, so reads still work on a full disk.
      if (op.f === 'read') return run();
      throw error instanceof ReplabError ? error : stateFileError(this.#path, error);
    }
    try {
      const done = await run();
      this.#end(file, { ...op, ...endOf(done) });
      return done;
    } catch (error) {
      this.#end(file, { type: definite(error, op) ? 'fail' : 'info', ...op, ...describeFailure(error) });
      throw error;
    } finally {
      closeSync(file);
    }
  }

  /**
   * Returns the open file, so that the end of the operation goes to the same file. After a reset there is a new
   * history, where the end of an earlier operation has no meaning.
   */
  #begin(event: object): number {
    if (this.#openError !== null) throw stateFileError(this.#path, this.#openError);
    const file = openSync(this.#path, constants.O_WRONLY | constants.O_APPEND);
    try {
      this.#append(file, event);
      return file;
    } catch (error) {
      closeSync(file);
      throw error;
    }
  }

  /** Does not fail. If this line is missing, the history says that the operation may have happened or not. */
  #end(file: number, event: object): void {
    try {
      this.#append(file, event);
    } catch {
      // The operation is complete, so it must not fail now.
    }
  }

  #append(file: number, event: object): void {
    // In nanoseconds since the history began.
    const time = Math.max(0, Math.round((this.#recordingMs() - this.#beganMs) * 1e6));
    const who = { process: this.process, ...(this.#as === null ? {} : { session: this.#as }) };
    appendLine(file, JSON.stringify({ ...event, ...who, time }));
  }
}

/** Whether the cluster began with the data of `--init` or `--setup`. The record calls an incarnation `life`. */
function beganWithBaseline(dir: string, incarnation: string): boolean {
  const read = readRecord(dir);
  return read.type === 'record' && read.record.baseline?.life === incarnation;
}

/** A read changes nothing, so a failed read is always definite. */
function definite(error: unknown, { f }: RecordedOp): boolean {
  return f === 'read' || (error instanceof ReplabError && errorTable[error.code].definite);
}

function describeFailure(error: unknown): { readonly node?: string; readonly error?: string } {
  if (!(error instanceof ReplabError)) return {};
  const node = error.facts['node'];
  return { ...(typeof node === 'string' && { node }), error: error.code };
}

/** Creates the file with its first line already in it, so that several commands can do this at the same time. */
function createHistory(path: string, about: Header & { readonly beganMs: number }): void {
  const header = { schema: 'replab.history/1', ...about };
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, `${JSON.stringify(header)}\n`, { mode: 0o600 });
  ignoreIfExists(() => linkSync(temporary, path));
  rmSync(temporary, { force: true });
}

/** The recording time from which the times in the history count. It stands within the first 100 bytes. */
function readBeganMs(path: string): number {
  using file = openFile(path, 'r');
  const head = Buffer.alloc(100);
  readSync(file.fd, head);
  return Number(/"beganMs":([\d.]+)/.exec(head.toString())?.[1] ?? 0);
}

/**
 * Takes a process number without a lock. The directory holds one entry, whose name is the next number. Only one command can
 * rename it to the following number, and that command owns the number.
 */
function nextProcess(dir: string): number {
  if (!existsSync(dir)) {
    const temporary = `${dir}.${process.pid}`;
    mkdirSync(join(temporary, '0'), { recursive: true, mode: 0o700 });
    ignoreIfExists(() => renameSync(temporary, dir));
    rmSync(temporary, { recursive: true, force: true });
  }
  for (;;) {
    const number = Number(readdirSync(dir)[0]);
    try {
      renameSync(join(dir, String(number)), join(dir, String(number + 1)));
      return number;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

function ignoreIfExists(make: () => void): void {
  try {
    make();
  } catch (error) {
    if (!['EEXIST', 'ENOTEMPTY'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/** Turns the text of a number into a number, so that counted values and written values are the same. */
export function historyValue(text: string | null): Value {
  if (text === null || !/^(0|-?[1-9]\d{0,14})$/.test(text)) return text;
  return Number(text);
}

/** The values in the response to a read or a put, if the key has several; else null. */
export function historyValues(siblings: readonly string[] | null): Value {
  return siblings === null || siblings.length < 2 ? null : registerValue(siblings.map(historyValue));
}
