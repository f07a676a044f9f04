import { describe, expect, test } from 'vitest';
import { at, epoch, get, put, Replicas } from './replicas.ts';

/** A message of each class, as if from the leader of another epoch. */
function messagesOf(cluster: Replicas, other: string, fences = false) {
  return {
    heartbeat: { ...cluster.last('n1', 'n2', 'heartbeat'), epoch: epoch(other), fences },
    append: { ...cluster.last('n1', 'n2', 'append'), epoch: epoch(other) },
    ack: { ...cluster.last('n2', 'n1', 'ack'), epoch: epoch(other) },
    reject: { class: 'reject', reason: 'diverged', epoch: epoch(other), stream: null, at: at('1@n1/1') },
  } as const;
}

test.for([
  { fencing: 'on', kind: 'heartbeat', fences: false, isRejected: true },
  { fencing: 'on', kind: 'append', fences: false, isRejected: true },
  { fencing: 'on', kind: 'ack', fences: false, isRejected: false },
  { fencing: 'off', kind: 'heartbeat', fences: false, isRejected: false },
  { fencing: 'off', kind: 'heartbeat', fences: true, isRejected: true },
] as const)('a follower drops a message of an older epoch: %j', ({ fencing, kind, fences, isRejected }) => {
  const cluster = new Replicas({ fencing });
  cluster.isolate('n2');
  cluster.deliver('n3', 'n2', messagesOf(cluster, '0@n3', fences)[kind]);
  const reject = { reason: 'stale-epoch', epoch: epoch('1@n1'), voted: epoch('1@n1') };
  expect(cluster.sent('n2', 'n3', 'reject')).toMatchObject(isRejected ? [reject] : []);
  expect(cluster.status('n2')).toMatchObject({ epoch: epoch('1@n1'), leader: 'n1' });
});

test.for([
  { node: 'n1', fencing: 'on', kind: 'heartbeat', fences: false, promised: '2@n3' },
  { node: 'n1', fencing: 'on', kind: 'ack', fences: false, promised: '2@n3' },
  { node: 'n1', fencing: 'off', kind: 'heartbeat', fences: false, promised: '1@n1' },
  { node: 'n1', fencing: 'off', kind: 'reject', fences: false, promised: '1@n1' },
  { node: 'n1', fencing: 'off', kind: 'heartbeat', fences: true, promised: '2@n3' },
  { node: 'n2', fencing: 'off', kind: 'heartbeat', fences: false, promised: '2@n3' },
] as const)('a message of a newer epoch ends the own one, unless a leader ignores it: %j', (row) => {
  const cluster = new Replicas({ fencing: row.fencing });
  cluster.isolate(row.node);
  cluster.deliver('n3', row.node, messagesOf(cluster, '2@n3', row.fences)[row.kind]);
  const leads = row.promised === '1@n1';
  expect(cluster.status(row.node)).toMatchObject({
    role: leads ? 'leader' : 'follower',
    epoch: epoch(row.promised),
    rival: leads && row.kind === 'heartbeat' ? epoch('2@n3') : null,
  });
});

test('a follower promises no epoch below its vote', () => {
  const cluster = new Replicas();
  cluster.isolate('n2');
  cluster.request('n2', { ...get(), epochSeen: epoch('3@n1') });
  cluster.deliver('n3', 'n2', messagesOf(cluster, '2@n3').heartbeat);
  expect(cluster.last('n2', 'n3', 'reject')).toMatchObject({ epoch: epoch('1@n1'), voted: epoch('3@n1') });
});

test.for([
  { node: 'n1', vote: '2@n3', isFull: false, expected: { leader: null, voted: epoch('2@n3') } },
  { node: 'n1', vote: '2@n3', isFull: true, expected: { leader: null, voted: epoch('1@n1') } },
  { node: 'n1', vote: '1@n1', isFull: true, expected: { leader: 'n1', voted: epoch('1@n1') } },
  { node: 'n2', vote: '2@n3', isFull: false, expected: { leader: 'n1', voted: epoch('1@n1') } },
])(
  'a reject deposes only a leader below its vote, even without fencing: $node, $vote, full $isFull',
  (row) => {
    const cluster = new Replicas({ fencing: 'off' });
    cluster.setDiskFull(row.node, row.isFull);
    const reject = { class: 'reject', reason: 'stale-epoch', stream: null } as const;
    cluster.deliver('n3', row.node, { ...reject, epoch: epoch('1@n1'), voted: epoch(row.vote) });
    expect(cluster.status(row.node)).toMatchObject({ ...row.expected, epoch: epoch('1@n1') });
  },
);

test('with a full disk no node promises a newer epoch, but a leader steps down', () => {
  const cluster = new Replicas();
  for (const node of ['n1', 'n2']) cluster.setDiskFull(node);
  cluster.promote('n3', 2);
  expect(cluster.status('n1')).toMatchObject({ role: 'follower', epoch: epoch('1@n1') });
  expect(cluster.status('n2')).toMatchObject({ leader: 'n1', epoch: epoch('1@n1') });
});

test.for([
  { fencing: 'on', seen: '1@n1', answers: ['ok', 'ok', 'ok'] },
  { fencing: 'on', seen: '2@n2', answers: ['stale-leader', 'fenced', 'ok'] },
  { fencing: 'off', seen: '2@n2', answers: ['ok', 'ok', 'ok'] },
])('fencing=$fencing: a client that has seen $seen, a later write and a read get $answers', (row) => {
  const cluster = new Replicas({ fencing: row.fencing });
  const requests = [{ ...put(), epochSeen: epoch(row.seen) }, put(), get()];
  expect(requests.map((request) => cluster.ask('n1', request))).toEqual(row.answers);
});

test('a client that has seen the ballot of a candidate does not delay its next timeout', () => {
  const cluster = new Replicas({ failover: 'quorum', 'election-timeout': '300ms' });
  const request = { ...get(), epochSeen: epoch('2@n3') };
  cluster.stop('n1', 'n3');
  cluster.request('n2', request);
  cluster.run(50);
  cluster.request('n2', request);
  cluster.run(250);
  expect(cluster.sentAt('n2', 'n3', 'poll')).toEqual([300]);
});

test.for([
  { before: 'nothing', role: 'leader' },
  { before: 'a vote for another node', role: 'follower' },
  { before: 'its own ballot', role: 'follower' },
])('after $before, a restarted leader is a $role', ({ before, role }) => {
  const cluster = new Replicas();
  if (before !== 'nothing')
    cluster.request('n1', { ...get(), epochSeen: epoch(before === 'its own ballot' ? '2@n1' : '2@n2') });
  for (const node of ['n1', 'n2']) cluster.start(node);
  expect(['n1', 'n2'].map((node) => cluster.status(node).role)).toEqual([role, 'follower']);
});

describe('two leaders without fencing', () => {
  function splitBrain(safetyCatch: string): Replicas {
    const cluster = new Replicas({ fencing: 'off', catch: safetyCatch, 'election-timeout': '300ms' }, 2);
    cluster.isolate('n1');
    cluster.promote('n2', 2);
    cluster.heal();
    cluster.run(200);
    return cluster;
  }

  test.for([
    { safetyCatch: 'off', role: 'leader', orders: [] },
    { safetyCatch: 'older', role: 'follower', orders: ['100 n1 shut-down node=n1 afterMs=0'] },
    {
      safetyCatch: 'shoot',
      role: 'leader',
      orders: ['100 n2 shut-down node=n1 afterMs=200', '100 n1 shut-down node=n2 afterMs=200'],
    },
  ])('report each other once, and act by catch=$safetyCatch', ({ safetyCatch, role, orders }) => {
    const cluster = splitBrain(safetyCatch);
    expect(cluster.events('split-brain-seen')).toEqual([
      '100 n2 split-brain-seen other=1@n1',
      '100 n1 split-brain-seen other=2@n2',
    ]);
    expect([cluster.status('n1').role, cluster.events('shut-down')]).toEqual([role, orders]);
  });

  test('forget a rival that is silent for a timeout', () => {
    const cluster = splitBrain('off');
    cluster.stop('n2');
    cluster.run(200);
    expect(cluster.status('n1').rival).toEqual(epoch('2@n2'));
    cluster.run(100);
    expect(cluster.status('n1').rival).toBeNull();
  });

  test('meet again under a new epoch', () => {
    const cluster = splitBrain('off');
    cluster.promote('n1', 3);
    expect(cluster.status('n1').rival).toBeNull();
    cluster.run(100);
    expect(cluster.events('split-brain-seen').at(-1)).toBe('300 n1 split-brain-seen other=2@n2');
  });

  test('end when fencing is switched on at either', () => {
    const cluster = splitBrain('off');
    cluster.cut('n1', 'n2');
    cluster.set({ fencing: 'on' }, 'n2');
    cluster.run(100);
    expect(cluster.status('n1')).toMatchObject({ role: 'follower', epoch: epoch('2@n2') });
  });
});
