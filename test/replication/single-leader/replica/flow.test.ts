import { describe, expect, test } from 'vitest';
import { at, codes, put, Replicas } from './replicas.ts';

function listAppends(cluster: Replicas): number[][] {
  return cluster.sent('n1', 'n2', 'append').map(({ entries }) => entries.map((entry) => entry.at.index));
}

describe('the window of a follower', () => {
  test('holds 1024 entries, and moves on with each acknowledgement', () => {
    const cluster = new Replicas({ log: 'statement' }, 2);
    cluster.cut('n2', 'n1');
    cluster.request('n1', put());
    const ack = cluster.last('n2', 'n1', 'ack');
    cluster.stop('n2');
    cluster.request('n1', ...Array.from({ length: 1025 }, () => put()));
    expect(cluster.status('n1').followers).toMatchObject([{ unackedEntries: 1024 }]);
    cluster.forget();
    cluster.deliver('n2', 'n1', ack);
    expect(listAppends(cluster)).toEqual([[1027]]);
  });

  test.for([
    { kibs: [600, 400, 30], inFlight: [[3, 4]] },
    { kibs: [1030, 0], inFlight: [[3]] },
  ])('holds 1 MiB, or one larger entry: of $kibs KiB, $inFlight are sent', ({ kibs, inFlight }) => {
    const cluster = new Replicas({}, 2);
    cluster.stop('n2');
    cluster.forget();
    cluster.request('n1', ...kibs.map((size, i) => put(`k${i}`, 'v'.repeat(size * 1024))));
    expect(listAppends(cluster)).toEqual(inFlight);
  });

  test('gets the same list of new entries as the others, so that it is encoded once', () => {
    const cluster = new Replicas();
    cluster.request('n1', put());
    expect(cluster.last('n1', 'n2', 'append').entries).toBe(cluster.last('n1', 'n3', 'append').entries);
  });

  test('gets the entries that it lacks in one append, and new ones only after their commit', () => {
    const cluster = new Replicas({}, 2);
    cluster.stop('n2');
    cluster.request('n1', put(), put());
    cluster.isolate('n2');
    cluster.start('n2');
    cluster.run(100);
    cluster.deliver('n1', 'n2', cluster.last('n1', 'n2', 'heartbeat'));
    cluster.forget();
    const subscribe = cluster.message('n2', cluster.last('n2', 'n1', 'subscribe'));
    cluster.turn('n1', { type: 'request', id: -1, request: put() }, subscribe);
    expect(listAppends(cluster)).toEqual([[3, 4], [5]]);
  });
});

describe('a follower that owes an acknowledgement', () => {
  test.for([
    { roundTripMs: 0, probes: [800, 1300] },
    { roundTripMs: 150, probes: [900] },
  ])(
    'gets an empty append after 500 ms or four round trips of $roundTripMs ms',
    ({ roundTripMs, probes }) => {
      const cluster = new Replicas({}, 2);
      cluster.delay('n2', 'n1', roundTripMs);
      cluster.runTo(300);
      cluster.cut('n1', 'n2', 'append');
      cluster.request('n1', put());
      cluster.forget();
      cluster.runTo(1300);
      expect(cluster.sent('n1', 'n2', 'append')).toMatchObject(probes.map((atMs) => ({ atMs, entries: [] })));
    },
  );

  test('is probed 500 ms after its last progress, whatever else was sent to it', () => {
    const cluster = new Replicas({}, 2);
    cluster.cut('n2', 'n1');
    cluster.runTo(550);
    cluster.request('n1', put());
    const ack = cluster.last('n2', 'n1', 'ack');
    cluster.stop('n2');
    cluster.request('n1', put());
    cluster.runTo(1050);
    cluster.deliver('n2', 'n1', ack);
    cluster.runTo(1250);
    cluster.deliver('n2', 'n1', ack);
    cluster.request('n1', put());
    cluster.runTo(1600);
    expect(cluster.sentAt('n1', 'n2', 'append')).toEqual([0, 550, 550, 1250, 1600]);
  });

  test('does not seem far away because it repeats an old heartbeat with its entries', () => {
    const cluster = new Replicas({}, 2);
    cluster.cut('n2', 'n1');
    cluster.runTo(100);
    const ack = cluster.last('n2', 'n1', 'ack');
    cluster.request('n1', put());
    cluster.runTo(500);
    cluster.deliver('n2', 'n1', { ...ack, answersHeartbeat: false });
    cluster.runTo(600);
    expect(cluster.sentAt('n1', 'n2', 'append')).toEqual([0, 100, 600]);
  });
});

describe('an acknowledgement', () => {
  test.for([
    { from: 'n2', change: {}, write: 'ok' },
    { from: 'n2.2', change: {}, write: 'waiting' },
    { from: 'n3', change: {}, write: 'waiting' },
    { from: 'n2', change: { stream: 1 }, write: 'waiting' },
    { from: 'n2', change: { received: at('1@n1/4') }, write: 'waiting' },
  ])(
    'counts only for the disk that subscribed, its stream and entries of this log: %j',
    ({ from, change, write }) => {
      const cluster = new Replicas({ sync: '1' }, 2);
      cluster.cut('n2', 'n1');
      const answer = cluster.request('n1', put());
      cluster.deliver(from, 'n1', { ...cluster.last('n2', 'n1', 'ack'), ...change });
      expect(codes(answer)).toBe(write);
    },
  );

  test.for([
    { ack: 'durable', write: 'ok' },
    { ack: 'applied', write: 'waiting' },
  ])('of an entry that is durable but not applied leaves a write $write under ack=$ack', ({ ack, write }) => {
    const cluster = new Replicas({ sync: '1', ack }, 2);
    cluster.cut('n2', 'n1');
    const answer = cluster.request('n1', put());
    const applied = cluster.last('n2', 'n1', 'ack');
    cluster.deliver('n2', 'n1', { ...applied, applied: at('1@n1/2') });
    expect(codes(answer)).toBe(write);
    cluster.deliver('n2', 'n1', applied);
    expect(codes(answer)).toBe('ok');
  });

  test('that is late takes nothing back, and neither does a late subscription', () => {
    const cluster = new Replicas({}, 2);
    const subscribe = cluster.last('n2', 'n1', 'subscribe');
    cluster.start('n2');
    cluster.run(100);
    const late = cluster.last('n2', 'n1', 'ack');
    cluster.request('n1', put());
    cluster.forget();
    cluster.deliver('n2', 'n1', late, subscribe);
    const end = at('1@n1/3');
    const known = { id: 'n2', disk: 2, received: end, durable: end, applied: end };
    expect(cluster.status('n1').followers).toEqual([{ ...known, unackedBytes: 0, unackedEntries: 0 }]);
    expect([cluster.status('n2').followers, listAppends(cluster)]).toEqual([[], []]);
  });

  test('that was lost is made up for by the next subscription', () => {
    const cluster = new Replicas({ sync: '1' }, 2);
    cluster.cut('n2', 'n1', 'ack');
    const write = cluster.request('n1', put());
    cluster.start('n2');
    cluster.run(100);
    expect(codes(write)).toBe('ok');
  });

  test('of a disk that does not vote covers nothing under quorum failover', () => {
    const cluster = new Replicas({ sync: '1', failover: 'quorum' });
    cluster.stop('n2');
    cluster.wipe('n3');
    cluster.run(100);
    expect([cluster.ask('n1', put()), cluster.end('n3')]).toEqual(['waiting', '1@n1/3']);
    expect(cluster.status('n1').lease).toBe(true);
  });
});

test('a new disk gets a stream, even if its id is below that of the old disk', () => {
  const cluster = new Replicas({}, 2);
  cluster.deliver('n2.2', 'n1', { ...cluster.last('n2', 'n1', 'subscribe'), stream: 1 });
  expect(cluster.status('n1').followers).toMatchObject([{ disk: 1026 }]);
});

test('the committed position of a leader does not fall when the rule gets stricter', () => {
  const cluster = new Replicas();
  cluster.isolate('n1');
  cluster.request('n1', put());
  cluster.set({ sync: 'all' });
  expect(cluster.status('n1').committed).toEqual(at('1@n1/3'));
});
