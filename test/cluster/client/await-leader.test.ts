import { expect, test } from 'vitest';
import { awaitLeader } from '../../../src/cluster/client/await-leader.ts';
import { errorsDuringElection } from '../../../src/modes/single-leader/client/elections.ts';
import type { ErrorCode } from '../../../src/cluster/control/errors/error-table.ts';
import { ReplabError } from '../../../src/cluster/control/errors/errors.ts';
import { clusterAt } from './cluster-at.ts';
import { sample } from './sample.ts';
import { longLimitMs } from '../../support/limits.ts';

/** An operation that fails with these errors in turn, and then succeeds. */
function attemptWith(failover: string, codes: readonly ErrorCode[], withinMs = longLimitMs): Promise<string> {
  const recentSnapshot = () => Promise.resolve({ ...sample(), options: { failover } });
  const left = [...codes];
  return awaitLeader({ ...clusterAt({}, null), recentSnapshot }, performance.now() + withinMs, () =>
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

test('a client says that it waits for an election, and does not wait for one that lacks voters', async () => {
  const listProgress = async (member: string): Promise<readonly string[]> => {
    const lines: string[] = [];
    const nodes = sample().nodes.map((node, i) => ({ ...node, member: i === 0 ? 'full' : member }));
    const snapshot = { ...sample(), nodes, votesNeeded: 2, options: { failover: 'quorum' } };
    const cluster = {
      ...clusterAt({}, null),
      recentSnapshot: () => Promise.resolve(snapshot),
      progress: (line: string) => void lines.push(line),
    };
    await awaitLeader(cluster, Infinity, ({ isFirst }) =>
      isFirst ? Promise.reject(new ReplabError('no-leader')) : Promise.resolve(),
    ).catch(() => lines.push('refused'));
    return lines;
  };
  expect(await listProgress('full')).toEqual(['found no leader; waiting for an election']);
  expect(await listProgress('non-voting')).toEqual(['refused']);
});
