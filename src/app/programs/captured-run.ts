import { closeSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Variables } from '../../cluster/servers/client-variables.ts';
import { formatDuration, waitable } from '../../lib/duration.ts';
import { awaitUserProgram, startUserProgram } from './user-program.ts';

const keptBytes = 16_384;

export interface CapturedRun {
  /** Null: replab has ended the program at its time limit. */
  readonly exit: number | null;
  readonly tookMs: number;
  /** The end of standard output and standard error, without colours. */
  readonly output: string;
  /** The output since a trap fired, without the middle of a long one. */
  readonly afterTrap?: string;
}

export interface ProgramSetting {
  readonly variables: Variables;
  /** A private folder. */
  readonly dir: string;
  readonly signal: AbortSignal;
}

/** Runs a program without input, and ends what it leaves in the background, which would write into the next run. */
export async function runCaptured(
  words: readonly string[],
  { variables, dir, signal }: ProgramSetting,
  limitMs: number | null,
  trapFired?: AbortSignal,
): Promise<CapturedRun> {
  signal.throwIfAborted();
  // Unlike pipes, one file keeps the order of both streams, and is complete even if a daemon holds it open.
  const path = join(dir, 'program-output');
  const file = openSync(path, 'a+', 0o600);
  let trapAt: number | undefined;
  const noteTrap = (): void => void (trapAt = fstatSync(file).size);
  trapFired?.addEventListener('abort', noteTrap);
  try {
    rmSync(path);
    const beganMs = performance.now();
    const late = limitMs === null ? new AbortController().signal : AbortSignal.timeout(waitable(limitMs));
    // `timeout` and shells with job control give ordinary workers a process group of their own.
    const program = startUserProgram(words, variables, ['ignore', file, file], 'session');
    const code = await awaitUserProgram(program, AbortSignal.any([signal, late]));
    const ended = { exit: late.aborted ? null : code, tookMs: Math.round(performance.now() - beganMs) };
    await program.end();
    signal.throwIfAborted();
    const output = readSince(file, 0, 0);
    return {
      ...ended,
      output,
      ...(trapAt !== undefined && { afterTrap: readSince(file, trapAt, keptBytes / 2) }),
    };
  } finally {
    trapFired?.removeEventListener('abort', noteTrap);
    closeSync(file);
  }
}

/** A long text keeps `headBytes` of its start, and its end. A cut takes its whole word, which may be a URL with a password. */
function readSince(file: number, from: number, headBytes: number): string {
  const read = (at: number, length: number): string => {
    const bytes = Buffer.alloc(length);
    return stripVTControlCharacters(bytes.toString('utf8', 0, readSync(file, bytes, 0, length, at)));
  };
  const { size } = fstatSync(file);
  if (size - from <= keptBytes) return read(from, keptBytes);
  const tailBytes = keptBytes - headBytes;
  return `${read(from, headBytes).replace(/\S{1,300}$/, '')}…${read(size - tailBytes, tailBytes).replace(/^\S{1,300}/, '')}`;
}

/** After a trap, a program may start over, and may first wait some seconds before it connects again. */
export function deriveLimitMs(clean: readonly CapturedRun[]): number {
  return 3 * Math.max(...clean.map(({ tookMs }) => tookMs)) + 15_000;
}

export function describeEnd({ exit, tookMs }: CapturedRun): string {
  return exit === null ? `was still running after ${formatDuration(tookMs)}` : `ended with exit ${exit}`;
}
