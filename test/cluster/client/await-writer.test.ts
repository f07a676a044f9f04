import { expect, test } from 'vitest';
import { awaitWriter } from '../../../src/cluster/client/await-writer.ts';
import { errorsDuringElection } from '../../../src/cluster/client/single-leader/elections.ts';
import type { ErrorCode } from '../../../src/cluster/control/error-table.ts';
import { ReplabError } from '../../../src/cluster/control/errors.ts';
import { clusterAt } from './cluster-at.ts';
import { sample } from './sample.ts';

/** An operation that fails with these errors in turn, and then succeeds. */
function attemptWith(failover: string, codes: readonly ErrorCode[], withinMs = 30_000): Promise<string> {
  const recentSnapshot = () => Promise.resolve({ ...sample(), options: { failover } });
  const left = [...codes];
  return awaitWriter({ ...clusterAt({}, null), recentSnapshot }, performance.now() + withinMs, () =>
    left.length === 0 ? Promise.resolve('done') : Promise.reject(new ReplabError(left.shift()!)),
  ).catch((error: unknown) => (error as ReplabError).code);
}

test('refusals are repeated only under automatic failover, and only while there is time', async () => {
  expect(await attemptWith('quorum', ['no-quorum', 'no-leader'])).toBe('done');
  expect(await attemptWith('naive', ['no-leader'])).toBe('done');
  expect(await attemptWith('manual', ['no-leader'])).toBe('no-leader');
  expect(await attemptWith('quorum', ['no-leader'], 50)).toBe('no-leader');
});

test('an operation whose outcome is unknown is never repeated', async () => {
  expect(await attemptWith('quorum', ['no-leader', 'stepped-down'])).toBe('stepped-down');
  expect(errorsDuringElection.filter((code) => !new ReplabError(code).definite)).toEqual([]);
});
