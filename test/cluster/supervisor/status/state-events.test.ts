import { expect, test } from 'vitest';
import { StateChanges } from '../../../../src/cluster/supervisor/status/state-events.ts';
import type { Agreement, Comparison, ShardReport } from '../../../../src/replication/status/observer.ts';

function listDivergences(...rounds: readonly (readonly [Agreement, Comparison['result']?])[]) {
  const watch = new StateChanges();
  return rounds.map(([contents, result]) => {
    const compared = result === undefined ? {} : { n2: { result, at: 1, ageMs: 0 } };
    return watch.takeDivergences({ contents, compared } as ShardReport);
  });
}

test('a node diverges once, and again only after it has matched', () => {
  const diverged = ['diverged', 'diverged'] as const;
  const found = listDivergences(diverged, diverged, ['unknown'], diverged, ['behind', 'same'], diverged);
  expect(found).toEqual([['n2'], [], [], [], [], ['n2']]);
});

test('a divergence that blames no node lasts until the contents are equal', () => {
  const found = listDivergences(['diverged'], ['behind'], ['diverged'], ['equal'], ['diverged']);
  expect(found).toEqual([[null], [], [], [], [null]]);
});

test('a server halts once, also if it misses a probe, and again after it has worked or skipped', () => {
  const watch = new StateChanges();
  const take = (replicas: object) =>
    watch
      .takeHalts({
        replicas,
        findings: [{ node: 'n2', text: 'halted at a conflict' }],
      } as unknown as ShardReport)
      .map(({ node, reason }) => `${node} ${reason}`);
  const follower = { n2: { stopped: 'halted at 7', troubles: [] } };
  const leader = { n2: { stopped: null, troubles: ['halted'] } };
  const working = { n2: { stopped: null, troubles: [] } };
  expect([follower, follower, {}, follower, working, leader, leader].flatMap(take)).toEqual([
    'n2 halted at 7',
    'n2 halted at a conflict',
  ]);
  watch.forgetHalt('n2');
  expect(take(follower)).toEqual(['n2 halted at 7']);
});
