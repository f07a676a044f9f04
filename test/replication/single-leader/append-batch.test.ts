import { expect, test } from 'vitest';
import { TwoReplicas } from './two-replicas.ts';

function lagOf(pair: TwoReplicas): number {
  return pair.status('n1').durable.index - pair.status('n2').durable.index;
}

test.each([
  ['a few writes', 'none', 15, 'v'],
  ['writes that wait for a follower', '1', 50, 'v'],
  ['large writes', 'none', 16, 'v'.repeat(8000)],
])('%s leave at once', (_, sync, count, value) => {
  const pair = new TwoReplicas({ sync });
  pair.writeTogether(count, value);
  expect(pair.status('n2').keys).toBe(count);
});

test('a busy leader gathers its commits for 10 ms', () => {
  const pair = new TwoReplicas({});
  const lags = Array.from({ length: 11 }, (_, ms) => {
    pair.writeTogether(ms === 0 ? 16 : 1);
    pair.run(1);
    return lagOf(pair);
  });
  expect(lags).toEqual([16, 17, 18, 19, 20, 21, 22, 23, 24, 0, 0]);
});

test.each<[string, (pair: TwoReplicas) => unknown]>([
  ['a pause', (pair) => pair.run(2)],
  [
    'a client that waits for copies',
    (pair) =>
      pair.request('n1', { op: { kind: 'copies', at: pair.status('n1').durable, count: 2, timeoutMs: 100 } }),
  ],
])('%s ends a batch', (_, act) => {
  const pair = new TwoReplicas({});
  pair.writeTogether(16);
  expect(lagOf(pair)).toBe(16);
  act(pair);
  expect(lagOf(pair)).toBe(0);
});
