import { describe, expect, test } from 'vitest';
import { codes, get, put, Replicas } from './replicas.ts';

const leaseEvents = ['lease-lapsed', 'lease-renewed'];

describe('the lease', () => {
  test('lasts 0.8 timeouts from the sending of the newest heartbeat that a majority has answered', () => {
    const cluster = new Replicas({ lease: 'on' });
    cluster.stop('n3');
    cluster.delay('n2', 'n1', 50);
    cluster.runTo(150);
    cluster.isolate('n1');
    cluster.runTo(899);
    expect([cluster.ask('n1', put()), cluster.status('n1').lease]).toEqual(['ok', true]);
    cluster.runTo(900);
    expect([cluster.ask('n1', put()), cluster.status('n1').lease]).toEqual(['no-quorum', false]);
    expect(cluster.ask('n1', get())).toBe('ok');
    cluster.heal();
    cluster.runTo(1100);
    expect(cluster.events(...leaseEvents)).toEqual([
      '900 n1 lease-lapsed epoch=1@n1',
      '1000 n1 lease-renewed epoch=1@n1',
    ]);
  });

  test('is not renewed when it is switched off', () => {
    const cluster = new Replicas({ lease: 'on', 'election-timeout': '500ms' });
    cluster.isolate('n1');
    cluster.run(400);
    cluster.set({ lease: 'off' });
    expect([cluster.ask('n1', put()), cluster.status('n1').lease]).toEqual(['ok', null]);
    expect(cluster.events(...leaseEvents)).toEqual(['400 n1 lease-lapsed epoch=1@n1']);
  });

  test.for([
    { sync: 'none', lost: [] },
    { sync: '1', lost: ['400 n1 sync-lost at=1@n1/3 sync=1 then=block'] },
  ])(
    'of a restarted leader is awaited for 0.8 timeouts, and that alone loses no follower: sync=$sync',
    (row) => {
      const cluster = new Replicas({ lease: 'on', sync: row.sync, 'sync-timeout': '200ms' }, 2);
      cluster.runTo(200);
      cluster.isolate('n1');
      cluster.start('n1');
      const write = cluster.request('n1', put());
      cluster.runTo(1000);
      expect([codes(write), cluster.ask('n1', put())]).toEqual(['waiting', 'no-quorum']);
      expect(cluster.events('sync-lost')).toEqual(row.lost);
      expect(cluster.events(...leaseEvents)).toEqual(['1000 n1 lease-lapsed epoch=1@n1']);
      cluster.heal();
      cluster.run(100);
      expect(codes(write)).toBe('ok');
    },
  );

  test('does not rest on an answer to a heartbeat of an earlier boot', () => {
    const cluster = new Replicas({ lease: 'on' }, 2);
    cluster.run(100);
    cluster.isolate('n1');
    cluster.start('n1');
    cluster.deliver('n2', 'n1', cluster.last('n2', 'n1', 'ack'));
    expect(cluster.status('n1').lease).toBe(false);
  });

  test('is not shortened by a late answer to an older heartbeat', () => {
    const cluster = new Replicas({ lease: 'on', 'election-timeout': '500ms' }, 2);
    const late = cluster.last('n2', 'n1', 'ack');
    cluster.run(400);
    cluster.deliver('n2', 'n1', late);
    expect(cluster.status('n1').lease).toBe(true);
  });

  test('does not pass from one disk of a node to the next', () => {
    const cluster = new Replicas({ lease: 'on' }, 2);
    const subscribe = cluster.last('n2', 'n1', 'subscribe');
    cluster.isolate('n1');
    cluster.deliver('n2', 'n1', subscribe);
    expect(cluster.status('n1').lease).toBe(true);
    cluster.deliver('n2.2', 'n1', subscribe);
    expect(cluster.status('n1').lease).toBe(false);
  });

  test.for([
    { entries: 'have', lapsesAtMs: 100 + 800 },
    { entries: 'lack', lapsesAtMs: 100 + 400 },
  ])('uses the shortest timeout that followers may have, if they $entries the newest settings', (row) => {
    const cluster = new Replicas({ lease: 'on' }, 2);
    if (row.entries === 'lack') cluster.cut('n1', 'n2', 'append');
    for (const timeout of ['500ms', '1s']) cluster.set({ 'election-timeout': timeout });
    cluster.runTo(100);
    cluster.isolate('n1');
    cluster.runTo(row.lapsesAtMs - 100);
    expect(cluster.status('n1').lease).toBe(true);
    cluster.runTo(row.lapsesAtMs);
    expect(cluster.status('n1').lease).toBe(false);
  });
});

test.for([
  {
    failover: 'quorum',
    deaf: ['n2', 'n3'],
    events: ['700 n1 stepped-down epoch=1@n1 why=no majority answers it'],
  },
  { failover: 'quorum', deaf: ['n2'], events: [] },
  { failover: 'naive', deaf: ['n2', 'n3'], events: [] },
])(
  'only under quorum failover, a leader steps down if no majority answers: $failover, without $deaf',
  (row) => {
    const cluster = new Replicas({ failover: row.failover, 'election-timeout': '500ms' });
    for (const node of row.deaf) cluster.cut(node, 'n1');
    cluster.run(700);
    expect(cluster.events('stepped-down')).toEqual(row.events);
  },
);

test('acknowledgements that repeat an old heartbeat do not keep a leader from stepping down', () => {
  const cluster = new Replicas({ failover: 'quorum', 'election-timeout': '500ms' }, 2);
  cluster.cut('n1', 'n2', 'heartbeat');
  cluster.run(350);
  cluster.request('n1', put());
  cluster.runTo(700);
  expect(cluster.status('n1').role).toBe('follower');
});

test('a leader without a majority knows no later epoch, and shows no state that its rule may not cover', () => {
  const cluster = new Replicas(
    { failover: 'quorum', 'election-timeout': '300ms', 'read-level': 'durable' },
    2,
  );
  cluster.isolate('n1');
  cluster.run(800);
  const requests = [put(), get(), { ...get(), local: true } as const];
  expect(requests.map((request) => cluster.ask('n1', request))).toEqual(['no-leader', 'no-leader', 'ok']);
  expect(cluster.events('failover-detected')).toContain(
    '800 n1 failover-detected leader=null epoch=1@n1 ms=300',
  );
});

test.for([
  { failover: 'quorum', sync: '1', established: false, write: 'waiting' },
  { failover: 'quorum', sync: 'none', established: false, write: 'ok' },
  { failover: 'manual', sync: '1', established: true, write: 'ok' },
])('failover=$failover, sync=$sync: a write is $write until a majority has the start of the epoch', (row) => {
  const cluster = new Replicas({ failover: row.failover, sync: row.sync }, 4);
  for (const node of ['n1', 'n4']) cluster.cut('n2', node, 'append');
  cluster.promote('n2', 2);
  const write = cluster.request('n2', put());
  expect([codes(write), cluster.status('n2').established]).toEqual([row.write, row.established]);
  expect(cluster.status('n3')).toMatchObject({
    established: false,
    lease: null,
    pending: 0,
    degraded: false,
  });
  cluster.heal();
  cluster.run(400);
  expect([codes(write), cluster.status('n2').established]).toEqual(['ok', true]);
});

test('the change to quorum failover makes the disks that count now the voters, once a majority has it', () => {
  const cluster = new Replicas();
  cluster.wipe('n3');
  cluster.cut('n1', 'n4', 'append');
  cluster.setMembers('n1', 'n2', 'n3', 'n4');
  cluster.run(100);
  cluster.cut('n1', '*');
  cluster.set({ ack: 'applied' });
  expect(cluster.status('n1').membership.voters).toEqual([1, 2, 3]);
  cluster.set({ failover: 'quorum' });
  expect(cluster.status('n1')).toMatchObject({
    established: false,
    membership: { joining: ['n4'], voters: [1, 2, 1027] },
  });
});

test('other changes of settings leave a leader established', () => {
  const cluster = new Replicas({ failover: 'quorum' });
  cluster.isolate('n1');
  cluster.set({ ack: 'applied' });
  expect(cluster.status('n1').established).toBe(true);
});
