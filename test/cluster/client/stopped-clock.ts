import { onTestFinished, vi } from 'vitest';

/** Until the test ends, no time limit of a client expires by itself, however long the process waits for a core. */
export function stopClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

/** For a node that has got a request: lets this time pass on the stopped clock, without an answer. */
export function holdFor(ms: number): 'hold' {
  setImmediate(() => vi.advanceTimersByTime(ms));
  return 'hold';
}
