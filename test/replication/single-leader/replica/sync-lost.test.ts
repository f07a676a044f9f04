import { describe, expect, test } from 'vitest';
import { codes, put, Replicas } from './replicas.ts';

const syncEvents = ['sync-lost', 'sync-degraded', 'sync-restored', 'designated'];

test('on-sync-lost=block reports the loss once, and the write waits until the follower is back', () => {
  const cluster = new Replicas({ sync: '1', 'sync-timeout': '250ms' }, 2);
  cluster.cut('n2', 'n1');
  const write = cluster.request('n1', put());
  cluster.run(400);
  expect([codes(write), cluster.status('n1').degraded]).toEqual(['waiting', false]);
  cluster.heal();
  cluster.run(200);
  expect(codes(write)).toBe('ok');
  expect(cluster.events(...syncEvents)).toEqual([
    '250 n1 sync-lost at=1@n1/3 sync=1 then=block',
    '500 n1 sync-restored at=1@n1/3',
  ]);
});

test('on-sync-lost=degrade goes on alone, until the rule covers the end of the log again', () => {
  const cluster = new Replicas({ sync: '1', 'sync-timeout': '250ms', 'on-sync-lost': 'degrade' }, 2);
  cluster.cut('n2', 'n1');
  const write = cluster.request('n1', put());
  const ack = cluster.last('n2', 'n1', 'ack');
  cluster.run(250);
  expect(write()).toMatchObject({ type: 'ok', copies: 1 });
  expect(cluster.ask('n1', put())).toBe('ok');
  cluster.deliver('n2', 'n1', ack);
  expect(cluster.status('n1').degraded).toBe(true);
  cluster.heal();
  cluster.run(50);
  expect(cluster.request('n1', put())()).toMatchObject({ type: 'ok', copies: 2 });
  expect(cluster.events(...syncEvents)).toEqual([
    '250 n1 sync-lost at=1@n1/3 sync=1 then=degrade',
    '250 n1 sync-degraded at=1@n1/3',
    '300 n1 sync-restored at=1@n1/4',
  ]);
});

test('a degraded leader without its lease acknowledges nothing, and reports the degradation once', () => {
  const cluster = new Replicas(
    { sync: '1', 'sync-timeout': '150ms', 'on-sync-lost': 'degrade', lease: 'on' },
    2,
  );
  cluster.isolate('n1');
  cluster.start('n1');
  const write = cluster.request('n1', put());
  cluster.run(300);
  expect([codes(write), ...cluster.events('sync-degraded')]).toEqual([
    'waiting',
    '150 n1 sync-degraded at=1@n1/3',
  ]);
});

test('sync-timeout counts from the last progress of the follower', () => {
  const cluster = new Replicas({ sync: '1', 'sync-timeout': '250ms' }, 2);
  cluster.delay('n2', 'n1', 80);
  cluster.request('n1', put());
  cluster.cut('n1', 'n2', 'append');
  cluster.request('n1', put());
  cluster.run(400);
  expect(cluster.events(...syncEvents)).toEqual(['330 n1 sync-lost at=1@n1/4 sync=1 then=block']);
});

describe('on-sync-lost=handover', () => {
  const options = {
    sync: 'n2',
    'on-sync-lost': 'handover',
    'sync-timeout': '200ms',
    'election-timeout': '500ms',
  };
  const arrangements = {
    'all others have the write': () => undefined,
    'n3 lacks the write': (cluster: Replicas) => cluster.cut('n1', 'n3', 'append'),
    'n4 lacks the write': (cluster: Replicas) => cluster.cut('n1', 'n4', 'append'),
    'all lack the write': (cluster: Replicas) => cluster.cut('n1', '*', 'append'),
    'n3 is suspected, and all lack the write': (cluster: Replicas) => {
      cluster.stop('n3');
      cluster.run(600);
      cluster.cut('n1', '*', 'append');
    },
  };

  test.for([
    ['all others have the write', 'n3'],
    ['n3 lacks the write', 'n4'],
    ['n4 lacks the write', 'n3'],
    ['all lack the write', 'n3'],
    ['n3 is suspected, and all lack the write', 'n4'],
  ] as const)('if %s, %s replaces n2', ([arrangement, replacement]) => {
    const cluster = new Replicas(options, 4);
    arrangements[arrangement](cluster);
    cluster.cut('n1', 'n2', 'append');
    const write = cluster.request('n1', put());
    cluster.run(200);
    expect(cluster.events('designated')).toEqual([
      expect.stringContaining(`node=${replacement} instead=n2 at=1@n1/4`),
    ]);
    expect(codes(write)).toBe(arrangement.includes('all lack') ? 'waiting' : 'ok');
  });

  test.for([
    { n2: 'answers', roundTripMs: 199, sync: 'n3' },
    { n2: 'answers', roundTripMs: 200, sync: 'n2' },
    { n2: 'is suspected', roundTripMs: 200, sync: 'n3' },
  ])(
    'while n2 $n2, a round trip of $roundTripMs ms to n3 leads to sync=$sync',
    ({ n2, roundTripMs, sync }) => {
      const cluster = new Replicas(options);
      cluster.delay('n3', 'n1', roundTripMs);
      if (n2 === 'answers') cluster.cut('n1', 'n2', 'append');
      else cluster.stop('n2');
      cluster.run(450);
      cluster.request('n1', put());
      cluster.run(200);
      expect(cluster.status('n1').settings['sync']).toBe(sync);
    },
  );

  test('a leader that is named itself does not name a slow follower', () => {
    const cluster = new Replicas({ ...options, sync: 'n1' }, 2);
    cluster.delay('n2', 'n1', 250);
    cluster.run(400);
    cluster.request('n1', put());
    cluster.run(200);
    expect(cluster.events(...syncEvents)).toEqual(['600 n1 sync-lost at=1@n1/3 sync=n1 then=handover']);
  });

  test('a member that is joining replaces nobody, and neither does one without a stream', () => {
    const cluster = new Replicas(options, 2);
    cluster.cut('n1', '*', 'append');
    cluster.cut('n4', 'n1');
    cluster.setMembers('n1', 'n2', 'n3', 'n4');
    cluster.run(100);
    cluster.request('n1', put());
    cluster.run(200);
    expect(cluster.events(...syncEvents)).toEqual(['300 n1 sync-lost at=1@n1/5 sync=n2 then=handover']);
  });

  test('no other policy names another follower', () => {
    const cluster = new Replicas({ ...options, 'on-sync-lost': 'block' });
    cluster.stop('n2');
    cluster.request('n1', put());
    cluster.run(200);
    expect(cluster.events(...syncEvents)).toEqual(['200 n1 sync-lost at=1@n1/3 sync=n2 then=block']);
  });
});
