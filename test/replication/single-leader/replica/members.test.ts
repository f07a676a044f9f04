import { describe, expect, test } from 'vitest';
import { epoch, put, Replicas } from './replicas.ts';

test.for(['manual', 'quorum'])('failover=%s: a new member is joining until it has caught up', (failover) => {
  const cluster = new Replicas({ failover, sync: 'all' }, 2);
  cluster.forget();
  cluster.cut('n1', 'n3', 'append');
  cluster.setMembers('n1', 'n2', 'n3');
  cluster.run(200);
  expect(cluster.status('n2').membership).toEqual({
    members: ['n1', 'n2', 'n3'],
    joining: ['n3'],
    voters: [1, 2],
  });
  cluster.heal();
  cluster.run(500);
  expect(cluster.status('n3').membership).toEqual({
    members: ['n1', 'n2', 'n3'],
    joining: [],
    voters: [1, 2, 3],
  });
  expect(cluster.events('members', 'config')).toEqual([
    '0 n1 members change=added node=n3 at=1@n1/3',
    '600 n1 members change=joined node=n3 at=1@n1/4',
  ]);
});

describe('a joining member that has all entries', () => {
  const mishaps = {
    'goes on answering': () => undefined,
    'is suspected': (cluster: Replicas) => cluster.stop('n3'),
    'has a new disk': (cluster: Replicas) => {
      cluster.cut('n3', 'n1', 'subscribe');
      cluster.wipe('n3');
    },
  };

  test.for([
    ['goes on answering', []],
    ['is suspected', ['n3']],
    ['has a new disk', ['n3']],
  ] as const)('and %s leaves %j joining, once the disk of the leader has room', ([mishap, joining]) => {
    const cluster = new Replicas({ 'election-timeout': '300ms' }, 2);
    cluster.setMembers('n1', 'n2', 'n3');
    cluster.setDiskFull('n1');
    cluster.run(100);
    mishaps[mishap](cluster);
    cluster.run(400);
    cluster.setDiskFull('n1', false);
    cluster.run(100);
    expect(cluster.status('n1').membership.joining).toEqual(joining);
  });
});

test('a member that has answered but has no stream stays joining', () => {
  const cluster = new Replicas({}, 2);
  cluster.cut('n3', 'n1', 'subscribe');
  cluster.setMembers('n1', 'n2', 'n3');
  cluster.run(200);
  expect(cluster.status('n1').membership.joining).toEqual(['n3']);
});

test.for([
  { sync: 'none', wanted: ['n1', 'n2'], members: ['n1', 'n2'], voters: [1, 2] },
  { sync: 'n3', wanted: ['n1', 'n2'], members: ['n1', 'n2', 'n3'], voters: [1, 2, 3] },
  { sync: '2', wanted: ['n1', 'n2'], members: ['n1', 'n2', 'n3'], voters: [1, 2, 3] },
  { sync: 'none', wanted: ['n2', 'n3'], members: ['n1', 'n2', 'n3'], voters: [1, 2, 3] },
])('a leader removes neither itself nor a node that sync=$sync needs: $wanted become $members', (row) => {
  const cluster = new Replicas({ sync: row.sync });
  cluster.setMembers(...row.wanted);
  cluster.forget();
  cluster.run(100);
  expect(cluster.status('n2').membership).toEqual({ members: row.members, joining: [], voters: row.voters });
  expect(cluster.sentAt('n1', 'n3', 'heartbeat')).toEqual(row.members.includes('n3') ? [100] : []);
  expect(cluster.status('n1').followers).toHaveLength(row.members.length - 1);
});

test.for([
  { failover: 'quorum', members: ['n1', 'n2', 'n3', 'n4'] },
  { failover: 'manual', members: ['n1', 'n2', 'n3', 'n4', 'n5'] },
])('failover=$failover: without a majority, a leader gets as far as $members', ({ failover, members }) => {
  const cluster = new Replicas({ failover });
  cluster.isolate('n1');
  cluster.setMembers('n1', 'n2', 'n3', 'n4', 'n5');
  cluster.run(200);
  expect(cluster.status('n1').membership.members).toEqual(members);
});

test.for([
  { failover: 'manual', voters: [1, 2, 3], events: [] },
  {
    failover: 'quorum',
    voters: [1, 2, 1027],
    events: [
      '200 n1 members change=disk-removed node=n3 at=1@n1/3',
      '300 n1 members change=disk-added node=n3 at=1@n1/4',
    ],
  },
])('only under quorum failover, a new disk replaces the old one, in two steps: $failover', (row) => {
  const cluster = new Replicas({ failover: row.failover });
  const late = cluster.last('n3', 'n1', 'ack');
  cluster.wipe('n3');
  cluster.run(400);
  cluster.deliver('n3', 'n1', late);
  cluster.run(100);
  expect([cluster.status('n1').membership.voters, cluster.events('members')]).toEqual([
    row.voters,
    row.events,
  ]);
});

test('a majority without the node must take the removal of its disk', () => {
  const cluster = new Replicas({ failover: 'quorum' });
  cluster.stop('n2');
  cluster.wipe('n3');
  cluster.run(400);
  expect(cluster.status('n1')).toMatchObject({ established: false, membership: { voters: [1, 2] } });
});

test('a node with an empty log leads the members that the cluster should have', () => {
  const cluster = new Replicas();
  cluster.stop('n1', 'n2');
  cluster.wipe('n3');
  cluster.setMembers('n2', 'n3');
  cluster.forget();
  cluster.promote('n3', 2);
  expect(cluster.status('n3')).toMatchObject({ settingsAt: 2, membership: { members: ['n2', 'n3'] } });
  expect(cluster.events('config', 'members')).toEqual([
    expect.stringMatching(/^0 n3 config .* at=2@n3.2\/2$/),
  ]);
});

test.for([
  {
    failover: 'quorum',
    imposedVoters: [1027, 4],
    members: ['n2', 'n3', 'n4'],
    joining: ['n4'],
    voters: [2, 1027],
  },
  {
    failover: 'manual',
    imposedVoters: [1027, 4],
    members: ['n1', 'n2', 'n3', 'n4'],
    joining: ['n4'],
    voters: [1, 2, 3],
  },
])(
  'failover=$failover: a forced promotion leaves the members $members',
  ({ failover, imposedVoters, ...membership }) => {
    const cluster = new Replicas({ failover });
    cluster.setMembers('n1', 'n2', 'n3', 'n4');
    cluster.stop('n1', 'n3', 'n4');
    cluster.setMembers('n2', 'n3', 'n4');
    cluster.command('n2', { kind: 'promote', epoch: epoch('2@n2'), imposedVoters });
    expect(cluster.status('n2').membership).toEqual(membership);
  },
);

test('a joining node that is promoted becomes a full member, and drops nobody', () => {
  const cluster = new Replicas({}, 2);
  cluster.setMembers('n1', 'n2', 'n3');
  cluster.run(100);
  cluster.stop('n1', 'n2');
  cluster.setMembers('n2', 'n3');
  cluster.promote('n3', 2);
  expect(cluster.status('n3').membership).toMatchObject({ members: ['n1', 'n2', 'n3'], joining: [] });
  expect(cluster.ask('n3', put())).toBe('ok');
});
