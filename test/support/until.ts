import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { inspect } from 'node:util';
import { afterAll, onTestFinished, TestRunner } from 'vitest';
import { longLimitMs } from './limits.ts';

export interface UntilOptions {
  /** How long the condition may stay false. */
  readonly deadlineMs?: number;
  /** The state at the end, which the failure shows. */
  readonly show?: () => unknown;
}

const timeUpError = new Error('it did not answer before the deadline');

type Truthy<T> = Exclude<T, false | null | undefined | 0 | ''>;

/**
 * Polls until `condition` gives something truthy, and answers with it. A condition that throws is not met
 * yet. Past the deadline it rejects, naming `what`, the last answer or error, and what `show` gives.
 * The one place in the tests that lets time pass: never wait for a duration, wait for a fact.
 */
export async function until<T>(
  what: string,
  condition: () => T | Promise<T>,
  { deadlineMs = longLimitMs, show }: UntilOptions = {},
): Promise<Truthy<T>> {
  const end = performance.now() + deadlineMs;
  let last: unknown = timeUpError;
  for (let pauseMs = 2; ; pauseMs = Math.min(pauseMs * 1.5, 100)) {
    try {
      last = await beforeEnd(condition(), end);
      if (last) return last as Truthy<T>;
    } catch (error) {
      // The deadline cuts off the last attempt of any slow condition. The answer before it says more.
      if (error !== timeUpError) last = error;
    }
    if (performance.now() >= end) break;
    await wait(pauseMs);
  }
  const seen =
    last instanceof Error ? `it failed with: ${last.message}` : `it was ${inspect(last, { depth: 4 })}`;
  const shown = show === undefined ? '' : `\n${inspect(show(), { depth: 6 })}`;
  throw new Error(`waited ${deadlineMs} ms for ${what}; at the end ${seen}${shown}`, {
    cause: last instanceof Error ? last : undefined,
  });
}

/** A condition that never settles must not outlast the deadline. */
async function beforeEnd<T>(answer: T | Promise<T>, end: number): Promise<T> {
  const over = new AbortController();
  const timeUp = async (): Promise<never> => {
    await wait(Math.max(0, end - performance.now()), undefined, { signal: over.signal });
    throw timeUpError;
  };
  try {
    return await Promise.race([answer, timeUp()]);
  } finally {
    over.abort();
  }
}

/**
 * A new empty directory with a short path (unix sockets allow about 100 characters). Called in a test it is
 * removed when the test ends; called while a file or `describe` is read, when that ends. Not for hooks.
 */
export function tempDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'rl-'));
  atEnd(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 }));
  return dir;
}

/** Makes a new folder the current one until the test ends. Other files share this process, and expect the former one. */
export function enterTempDir(): string {
  const [former, dir] = [process.cwd(), tempDir()];
  process.chdir(dir);
  onTestFinished(() => process.chdir(former));
  return dir;
}

/** Cleans up when the test ends, or, outside of a test, when the file or `describe` does. */
export function atEnd(clean: () => void | Promise<void>): void {
  if (TestRunner.getCurrentTest() === undefined) afterAll(clean);
  else onTestFinished(clean);
}
