import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { formatDuration, waitable } from '../../../lib/duration.ts';
import { OutputFile } from './output-file.ts';
import { awaitUserProgram, startUserProgram } from '../../commands/shared/program/user-program.ts';

export interface CapturedRun {
  /** Null: replab has ended the program at its time limit. */
  readonly exit: number | null;
  readonly tookMs: number;
  /** The end of standard output and standard error, without colours. */
  readonly output: string;
  /** The output since a trap fired, without the middle of a long one. */
  readonly afterTrap?: string;
  /** The run has failed because the server of `--serve` did not become ready, for this reason. */
  readonly unready?: string;
  /** How the server of `--serve` has crashed during the run. */
  readonly crash?: string;
}

export interface ProgramSetting {
  readonly variables: Variables;
  /** A folder for the output of the programs, whose files are unlinked at once. */
  readonly dir: string;
  readonly signal: AbortSignal;
  /** Removes a secret from all that the programs print. */
  readonly hide?: ((text: string) => string) | undefined;
}

/** A server whose output belongs to a run. */
export interface RunServer {
  readonly output: OutputFile;
  /** Says why the server is not ready; null if it is. It may take `extraMs` longer than usual. */
  start(late: AbortSignal, extraMs: number): Promise<string | null>;
}

export interface CaptureOptions {
  readonly trapFired?: AbortSignal;
  readonly server?: RunServer | null;
  /** A trap may delay the run by so much. That is added to its limit, and to that of the server's start. */
  readonly delayMs?: number | undefined;
  /** Runs when the server is ready. Its time does not count against the limit. */
  readonly beforeProgram?: (() => Promise<void>) | undefined;
  /** Runs when the program has ended by itself. Its time does not count against the limit either. */
  readonly afterProgram?: (() => Promise<void>) | undefined;
}

/** Runs a program without input, and ends what it leaves in the background, which would write into the next run. */
export async function runCaptured(
  words: readonly string[],
  { variables, dir, signal, hide }: ProgramSetting,
  limitMs: number | null,
  { trapFired, server, delayMs = 0, beforeProgram, afterProgram }: CaptureOptions = {},
): Promise<CapturedRun> {
  signal.throwIfAborted();
  const file = server?.output ?? new OutputFile(dir, hide);
  const from = file.size;
  let trapAt: number | undefined;
  const noteTrap = (): void => void (trapAt = file.size);
  trapFired?.addEventListener('abort', noteTrap);
  try {
    const beganMs = performance.now();
    let late = startDeadline(limitMs && limitMs + delayMs);
    const unready = server ? await server.start(late, delayMs) : null;
    if (unready === null && beforeProgram !== undefined) {
      const usedMs = performance.now() - beganMs;
      await beforeProgram();
      late = startDeadline(limitMs && limitMs + delayMs - usedMs);
    }

    // `timeout` and shells with job control give ordinary workers a process group of their own.
    const program = unready === null ? startUserProgram(words, variables, file.stdio, 'session') : null;
    const code = program === null ? 1 : await awaitUserProgram(program, AbortSignal.any([signal, late]));
    const exit = late.aborted ? null : code;
    let endedMs = performance.now();
    await program?.end();
    signal.throwIfAborted();

    if (program !== null && exit !== null && afterProgram !== undefined) {
      await afterProgram();
      endedMs = performance.now();
    }
    return {
      exit,
      tookMs: Math.round(endedMs - beganMs),
      ...(unready !== null && { unready }),
      output: file.read(from),
      ...(trapAt !== undefined && { afterTrap: file.read(trapAt, 'both-ends') }),
    };
  } finally {
    trapFired?.removeEventListener('abort', noteTrap);
    if (!server) file.close();
  }
}

function startDeadline(limitMs: number | null): AbortSignal {
  if (limitMs === null) return new AbortController().signal;
  return AbortSignal.timeout(waitable(Math.max(0, limitMs)));
}

/** After a trap, a program may start over, and may first wait some seconds before it connects again. */
export function deriveLimitMs(clean: readonly CapturedRun[]): number {
  return 3 * Math.max(...clean.map(({ tookMs }) => tookMs)) + 15_000;
}

export function describeEnd({ exit, tookMs, unready }: CapturedRun): string {
  if (unready !== undefined) return `did not run, because its server ${unready}`;
  return exit === null ? `was still running after ${formatDuration(tookMs)}` : `ended with exit ${exit}`;
}
