import { setTimeout as wait } from 'node:timers/promises';

export interface Polling<T> {
  /** The pause between two polls. A function gets the time since the first poll began. */
  readonly pauseMs: number | ((waitedMs: number) => number);
  /** Without it, the loop has no deadline. */
  readonly withinMs?: number;
  /** It ends a pause at once, and the loop throws its reason. A poll that takes long must watch it too. */
  readonly signal?: AbortSignal | undefined;
  /** Without it, a truthy result ends the loop. */
  readonly isDone?: (seen: T) => boolean;
}

/**
 * Calls `poll` until its result is done or the time is over, and returns the last result: the caller decides what a late
 * one means. The first poll always happens, and no pause runs past the deadline. An error of `poll` ends the loop.
 */
export async function pollUntil<T>(
  poll: (round: number) => T | Promise<T>,
  { pauseMs, withinMs = Infinity, signal, isDone = Boolean }: Polling<T>,
): Promise<T> {
  const beganMs = performance.now();
  for (let round = 1; ; round += 1) {
    const seen = await poll(round);
    const waitedMs = performance.now() - beganMs;
    if (isDone(seen) || waitedMs >= withinMs) return seen;
    const ms = Math.min(typeof pauseMs === 'number' ? pauseMs : pauseMs(waitedMs), withinMs - waitedMs);
    await wait(Math.ceil(ms), null, { signal }).catch(() => signal?.throwIfAborted());
  }
}

/** The result of `promise`, or null if it has not settled after this time. The work behind it goes on. */
export async function within<T>(promise: Promise<T>, ms: number): Promise<T | null> {
  const timer = new AbortController();
  try {
    return await Promise.race([promise, wait(Math.max(0, ms), null, { signal: timer.signal })]);
  } finally {
    timer.abort();
  }
}
