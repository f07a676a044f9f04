import { describe, expect, test } from 'vitest';
import { buildSnapshot, type NodeObservation, type Observations } from '../../src/snapshot/build-snapshot.ts';
import { type SingleLeaderSnapshot, withLeaders } from '../../src/modes/single-leader/client/view.ts';
import { snapshotShape } from '../../src/model/snapshot-shape.ts';
import { diskOf } from '../../src/replication/node-id.ts';
import { epochOf, statusOf } from '../replication/single-leader/statuses.ts';
import { misfitsOf } from '../support/misfits.ts';
import { observations, observed } from '../cluster/supervisor/observed.ts';

const e1 = epochOf(1, 'n1');
const leader = statusOf([[e1, 9]], { role: 'leader', leader: 'n1' });
const follower = statusOf([[e1, 9]], { leader: 'n1' });
const unknownLag = { entries: null, bytes: null, receivedMs: null, appliedMs: null, forked: null };

function snapshotOf(
  nodes: readonly NodeObservation[],
  over: Partial<Observations> = {},
): SingleLeaderSnapshot {
  const snapshot = withLeaders(buildSnapshot(observations(nodes, over)), 'leader');
  expect(misfitsOf(snapshot, snapshotShape('single-leader'))).toEqual([]);
  return snapshot;
}

describe('a snapshot', () => {
  test('of a healthy cluster', () => {
    const shot = snapshotOf([observed('n10', follower), observed('n1', leader), observed('n2', follower)]);
    expect(shot.nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n10']);
    expect(shot.leaders).toEqual([
      { id: 'n1', shard: 0, newest: true, epoch: { number: 1, node: 'n1', disk: 1, text: '1@n1' } },
    ]);
    expect(shot.divergence).toEqual({ state: 'equal' });
    expect(shot).toMatchObject({ seq: 4, tMs: 5000, events: 9, phase: 'ready', options: { sync: '1' } });
    expect(shot.nodes[1]).toMatchObject({
      role: 'follower',
      received: { number: 1, node: 'n1', index: 9, text: '1@n1/9' },
      digest: { at: '1@n1/9', value: '00000000002a' },
      seenMs: 10,
      busyMs: 0,
      dropped: 3,
      address: { client: '127.0.0.1:41001', direct: '127.0.0.1:41000' },
    });
  });

  test('repeats what its one shard says at the node', () => {
    const [node] = snapshotOf([observed('n1', leader)]).nodes;
    const { shard, ...replica } = node!.replicas[0]!;
    expect(shard).toBe(0);
    expect(node).toMatchObject(replica);
  });

  test('of two shards: each node has both replicas, and the worst contents count', () => {
    const behind = statusOf([[e1, 8]]);
    const shot = snapshotOf([observed('n1', [leader, leader]), observed('n2', [follower, behind])]);
    expect(shot.nodes[1]!.replicas).toMatchObject([
      { shard: 0, behind: 0 },
      { shard: 1, behind: 1 },
    ]);
    expect(shot.nodes[1]!.behind).toBe(0);
    expect(shot.health.shards.map(({ contents }) => contents)).toEqual(['equal', 'behind']);
    expect(shot.divergence.state).toBe('behind');
  });

  test('of a store that is not yet known to hold what its digest says', () => {
    const [n1, n2] = [observed('n1', leader), observed('n2', follower)];
    const shot = snapshotOf([n1, { ...n2, report: { ...n2.report!, unaudited: true } }]);
    expect(shot.divergence.state).toBe('unknown');
    expect(shot.nodes.map(({ digest }) => digest === null)).toEqual([false, true]);
  });
});

test('a node that has turned to a new disk since it answered did answer: no write counts as unseen', () => {
  const turned = observed('n1', leader, { disk: diskOf('n1', 2) });
  const { lost } = snapshotOf([turned, observed('n2', follower)]);
  expect(lost).toMatchObject({ acknowledged: 0, perhaps: 0, unseen: [] });
});

describe('what is not known is null, never 0', () => {
  test('a node that did not answer', () => {
    const silent = observed('n2', null, { state: 'paused', silentSince: 700, seenAt: 600 });
    const shot = snapshotOf([observed('n1', leader), silent]);
    expect(shot.nodes[1]).toMatchObject({
      state: 'paused',
      pid: 5000,
      role: null,
      received: null,
      lag: unknownLag,
      digest: null,
      memory: null,
      dropped: null,
      boot: null,
      seenMs: 400,
      busyMs: 300,
    });
    expect(shot.divergence).toEqual({ state: 'unknown' });
  });

  test('a node that never answered, and has no process', () => {
    const dead = observed('n2', null, { state: 'killed', pid: null, directPort: null, seenAt: null });
    const [, node] = snapshotOf([observed('n1', leader), dead]).nodes;
    expect(node).toMatchObject({
      pid: null,
      seenMs: null,
      busyMs: 0,
      address: { client: '127.0.0.1:41001', direct: null },
    });
  });

  test('lag without a leader that answers', () => {
    const shot = snapshotOf([observed('n1', null), observed('n2', follower)]);
    expect(shot.leaders).toEqual([]);
    expect(shot.nodes[1]?.lag).toEqual(unknownLag);
    expect(shot.nodes[1]?.received?.index).toBe(9);
  });
});

test.for([
  [1, '127.0.0.1:2'],
  [2, null],
] as const)(
  'a cluster of %i shards has the address %s, which is for clients without a region',
  ([shards, address]) => {
    const seen = observations([
      observed(
        'n1',
        Array.from({ length: shards }, () => leader),
      ),
    ]);
    const addresses = [
      { shard: 0, region: 'eu', address: '127.0.0.1:1' },
      { shard: 0, region: null, address: '127.0.0.1:2' },
    ];
    expect(buildSnapshot({ ...seen, entrances: { ...seen.entrances, addresses } }).address).toBe(address);
  },
);

test.for([
  [{}, { direct: '127.0.0.1:41000' }],
  [{ directHost: '::1' }, { direct: '[::1]:41000' }],
  [{ sentinelPort: 41002 }, { direct: '127.0.0.1:41000', sentinel: '127.0.0.1:41002' }],
] as const)('the addresses of a node with %j', ([over, addresses]) => {
  const [node] = buildSnapshot(observations([observed('n1', leader, over)])).nodes;
  expect(node!.address).toEqual({ client: '127.0.0.1:41001', clientAt: {}, ...addresses });
});

test.for([
  ['runs and does not answer', null, 'running', 'LOADING', 300],
  ['is paused', null, 'paused', null, 300],
  ['has answered since', follower, 'running', null, 0],
] as const)(
  'the error of a probe and the time of silence, for a node that %s',
  ([, replica, state, probeError, busyMs]) => {
    const node = observed('n2', replica, { state, probeError: 'LOADING', silentSince: 700 });
    expect(snapshotOf([observed('n1', leader), node]).nodes[1]).toMatchObject({ probeError, busyMs });
  },
);

test('the waiting requests of a node are known only from its answer', () => {
  const n1 = observed('n1', leader);
  const busy = { ...n1, report: { ...n1.report!, waiting: { requests: 2, oldestMs: 7.6 } } };
  expect(
    snapshotOf([busy, observed('n2', null, { state: 'killed' })]).nodes.map(({ waiting }) => waiting),
  ).toEqual([
    { requests: 2, oldestMs: 8 },
    { requests: null, oldestMs: null },
  ]);
});
