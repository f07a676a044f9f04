import { expect, onTestFinished, test, vi } from 'vitest';
import { CommitDelay } from '../../../src/cluster/proxy/commit-delay.ts';
import type { Commit, TracedStatement } from '../../../src/model/commit.ts';

const statement = (pattern: string) => ({ pattern }) as TracedStatement;

test.for([
  ['a later write of the transaction', 'update', 100, false, 'retry'],
  ['a concurrent request', 'insert', 99, false, 'time'],
  ['another statement', 'select', 100, false, 'time'],
  ['a retry that is ignored', 'insert', 100, true, 'time'],
] as const)('a delay that sees %s', ([, pattern, afterMs, ignoresRetry, endedBy]) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const commit = { writes: [statement('insert'), statement('update')] } as unknown as Commit;
  const calls: string[] = [];
  const delay = new CommitDelay({ maxMs: 6000, ignoresRetry }, commit, {
    deliver: () => calls.push('deliver'),
    discard: () => calls.push('discard'),
  });

  vi.advanceTimersByTime(afterMs);
  delay.noteSent(statement(pattern));
  vi.advanceTimersByTime(6000);
  delay.cancel();
  expect([delay.endedBy, calls]).toEqual([endedBy, ['deliver']]);
});
