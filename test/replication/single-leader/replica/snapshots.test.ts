import { describe, expect, test } from 'vitest';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import type { SnapshotAck } from '../../../../src/replication/single-leader/message.ts';
import { CopyWindow } from '../../../../src/replication/single-leader/replica/copy-window.ts';
import { at, codes, get, put, Replicas } from './replicas.ts';

const copyEvents = [
  'snapshot-taken',
  'snapshot-installed',
  'snapshot-sent',
  'snapshot-abandoned',
  'caught-up',
];

/**
 * At 100 ms, n3 has accepted a snapshot at `1@n1/6`, whose chunks are cut off. The first window has 256 bytes.
 * While it is that small, each of the four keys is a chunk of `pairBytes`. An empty chunk ends the copy.
 */
function beginCopy(options: ModeOptions = {}, pairBytes = 100): Replicas {
  const cluster = new Replicas(options);
  cluster.request('n1', ...['k1', 'k2', 'k3', 'k4'].map((key) => put(key, 'v'.repeat(pairBytes - 10))));
  cluster.cut('n1', 'n3', 'snapshot');
  cluster.wipe('n3');
  cluster.run(100);
  return cluster;
}

/** The parts that n1 has sent since the last call, such as `2` for the third chunk and `probe 2`. */
function takeParts(cluster: Replicas): string {
  const parts = cluster.sent('n1', 'n3', 'snapshot');
  cluster.forget();
  return parts.map(({ seq, chunk }) => (chunk === null ? `probe ${seq}` : seq)).join();
}

function acknowledge(cluster: Replicas, ack: Partial<SnapshotAck>): string {
  cluster.deliver('n3.2', 'n1', { ...cluster.last('n3', 'n1', 'snapshot-ack'), ...ack });
  return takeParts(cluster);
}

test('a copy whose chunks were lost resumes after a probe, and the follower then catches up', () => {
  const cluster = beginCopy();
  const copying = { phase: 'copying', from: 'n1', at: at('1@n1/6'), bytes: 0, totalBytes: 0 };
  expect([cluster.status('n3').copy, cluster.status('n1').copy]).toEqual([copying, null]);
  expect([cluster.ask('n3', get()), cluster.ask('n1', put())]).toEqual(['copying', 'ok']);
  cluster.heal();
  cluster.run(400);
  expect(cluster.events(...copyEvents)).toEqual([
    '100 n1 snapshot-taken for=n3 at=1@n1/6 keys=4 why=it has no data locking=false',
    '300 n3 snapshot-installed from=n1 at=1@n1/6 bytes=400 keys=4 ms=200 unlisted=0',
    '300 n1 snapshot-sent for=n3 at=1@n1/6 meanwhile=1',
    '400 n3 caught-up from=n1 at=1@n1/7 entries=1 ms=100',
  ]);
  expect(takeParts(cluster)).toBe('0,1,probe 2,0,1,2,3,4');
  expect(cluster.status('n3')).toMatchObject({ copy: null, digest: cluster.status('n1').digest });
});

describe('the sender', () => {
  test.for([
    { pairBytes: 85, parts: '0,1,2' },
    { pairBytes: 128, parts: '0,1' },
    { pairBytes: 129, parts: '0' },
    { pairBytes: 300, parts: '0' },
  ])('fills its window with the chunks $parts of $pairBytes bytes each', ({ pairBytes, parts }) => {
    expect(takeParts(beginCopy({}, pairBytes))).toBe(parts);
  });

  test('has at most eight chunks in flight, however small they are', () => {
    const cluster = beginCopy();
    const { snapshots } = cluster.store('n1');
    const take = snapshots.take.bind(snapshots);
    const empty = { pairs: [], writes: [], entries: [], bytes: 0, end: null };
    snapshots.take = (base) => ({ ...take(base)!, next: () => empty });
    cluster.wipe('n3');
    cluster.forget();
    cluster.run(100);
    expect(takeParts(cluster)).toBe('0,1,2,3,4,5,6,7');
  });

  test('goes back once for each gap, and ignores late answers and those of another copy', () => {
    const cluster = beginCopy();
    cluster.forget();
    expect(acknowledge(cluster, { next: 2, id: 1 })).toBe('');
    expect(acknowledge(cluster, { next: 1 })).toBe('2,3,4');
    expect(acknowledge(cluster, { next: 0, gapInRound: 0 })).toBe('');
    expect(acknowledge(cluster, { next: 2, gapInRound: 0 })).toBe('2,3,4');
    expect(acknowledge(cluster, { next: 2, gapInRound: 0 })).toBe('');
    expect(acknowledge(cluster, { next: 5 })).toBe('');
    cluster.run(200);
    expect(takeParts(cluster)).toBe('');
  });

  test('probes every 200 ms while the receiver answers, and gives up after ten seconds of silence', () => {
    const cluster = beginCopy({ 'election-timeout': '400ms' });
    cluster.stop('n2', 'n3');
    cluster.forget();
    cluster.run(700);
    expect(cluster.sentAt('n1', 'n3', 'snapshot')).toEqual([300, 500]);
    cluster.pause(9300);
    cluster.run(200);
    expect(cluster.events(...copyEvents)).toEqual([
      '10200 n1 snapshot-abandoned for=n3 at=1@n1/6 why=the follower does not answer',
    ]);
  });

  test('waits for a whole election timeout if that is longer', () => {
    const cluster = beginCopy({ 'election-timeout': '20s' });
    cluster.stop('n2', 'n3');
    cluster.pause(20_000);
    cluster.run(100);
    expect(cluster.events('snapshot-abandoned')).toEqual([expect.stringMatching(/^20200 /)]);
  });

  test('repeats its offer for the same stream, and ignores an older one', () => {
    const cluster = beginCopy();
    const subscribe = cluster.last('n3', 'n1', 'subscribe');
    cluster.forget();
    cluster.deliver('n3.2', 'n1', subscribe, { ...subscribe, stream: subscribe.stream - 1 });
    expect([cluster.sent('n1', 'n3', 'reject').length, cluster.events(...copyEvents)]).toEqual([1, []]);
  });

  test.for([
    ['a restart', 'the follower starts again', (cluster: Replicas) => cluster.start('n3')],
    [
      'a new disk',
      'the follower starts again',
      (cluster: Replicas) => cluster.deliver('n3.3', 'n1', cluster.last('n3', 'n1', 'subscribe')),
    ],
    ['a removal', 'the node was removed', (cluster: Replicas) => cluster.setMembers('n1', 'n2')],
    ['a failover', 'the leader stepped down', (cluster: Replicas) => cluster.promote('n2', 2)],
  ] as const)('releases the snapshot after %s', ([, why, interrupt]) => {
    const cluster = beginCopy();
    interrupt(cluster);
    cluster.run(100);
    expect(cluster.events('snapshot-abandoned')[0]).toContain(
      `n1 snapshot-abandoned for=n3 at=1@n1/6 why=${why}`,
    );
  });

  test('takes no snapshot in a turn that has written', () => {
    const cluster = beginCopy();
    const subscribe = cluster.message('n3.3', cluster.last('n3', 'n1', 'subscribe'));
    cluster.forget();
    cluster.turn('n1', { type: 'request', id: -1, request: put() }, subscribe);
    expect(cluster.events('snapshot-taken')).toEqual([]);
  });

  test('under snapshot=locking holds writes back, until the receiver is silent for a timeout', () => {
    const cluster = beginCopy({ snapshot: 'locking', 'election-timeout': '300ms' });
    expect(cluster.events('snapshot-taken')).toEqual([expect.stringContaining('locking=true')]);
    cluster.stop('n3');
    const write = cluster.request('n1', put());
    cluster.run(300);
    expect(codes(write)).toBe('waiting');
    cluster.run(1);
    const later = cluster.request('n1', put());
    expect([write(), later()]).toMatchObject([{ at: { index: 7 } }, { at: { index: 8 } }]);
  });
});

describe('a snapshot carries the entries that a failover may take back', () => {
  test.for([
    { failover: 'manual', joins: false, base: 3 },
    { failover: 'manual', joins: true, base: 5 },
    { failover: 'quorum', joins: false, base: 4 },
  ])(
    'those that a full member lacks, or under quorum failover a majority: $failover, joining $joins',
    ({ failover, joins, base }) => {
      const cluster = new Replicas({ failover }, joins ? 4 : 5);
      cluster.request('n1', put());
      cluster.cut('n1', 'n5');
      if (joins) cluster.setMembers('n1', 'n2', 'n3', 'n4', 'n5');
      cluster.request('n1', put());
      cluster.wipe('n3');
      cluster.run(100);
      const { copy, ...status } = cluster.status('n3');
      expect(status).toMatchObject({ base: { index: base }, keys: 1 });
      expect(copy?.totalBytes).toBe(copy!.bytes);
    },
  );

  test('so a new leader first waits 500 ms to learn what its followers have', () => {
    const cluster = new Replicas();
    cluster.request('n1', put());
    cluster.stop('n2');
    cluster.run(50);
    cluster.start('n1');
    cluster.run(100);
    cluster.wipe('n3');
    cluster.run(400);
    expect(cluster.events('snapshot-taken')).toEqual([expect.stringMatching(/^550 /)]);
  });
});

describe('the receiver', () => {
  /** All five parts of the copy, which the leader has sent and n3 has not got. */
  function holdParts(options: ModeOptions = {}) {
    const cluster = beginCopy(options);
    const ack = cluster.last('n3', 'n1', 'snapshot-ack');
    cluster.deliver('n3.2', 'n1', { ...ack, next: 1 });
    const parts = cluster.sent('n1', 'n3', 'snapshot');
    cluster.isolate('n3');
    cluster.forget();
    return { cluster, parts, offer: cluster.last('n1', 'n3', 'reject') };
  }

  const listAcks = (cluster: Replicas) =>
    cluster.sent('n3', 'n1', 'snapshot-ack').map(({ next, gapInRound }) => [next, gapInRound]);

  test('takes each chunk once and in order, and reports gaps', () => {
    const { cluster, parts, offer } = holdParts();
    const [first, second, third] = parts;
    const probe = { ...second!, chunk: null };
    cluster.deliver('n1', 'n3', first!, first!, probe, offer, { ...second!, id: 1 }, third!, second!);
    expect(listAcks(cluster)).toEqual([
      [1, null],
      [1, null],
      [1, null],
      [1, null],
      [1, 0],
      [2, null],
    ]);
    cluster.forget();
    cluster.deliver('n1', 'n3', ...parts.slice(2), first!);
    expect(listAcks(cluster)).toEqual([
      [3, null],
      [4, null],
    ]);
    expect(cluster.status('n3')).toMatchObject({ keys: 4, copy: { phase: 'catching-up' } });
  });

  test('estimates the size from the keys so far, and reports its progress once a second', () => {
    const { cluster, parts } = holdParts();
    cluster.stop('n1', 'n2');
    for (const [i, ms] of [1099, 1100, 2099, 2100].entries()) {
      cluster.runTo(ms);
      cluster.deliver('n1', 'n3', parts[i]!);
    }
    expect(cluster.events('snapshot-progress')).toEqual([
      '1100 n3 snapshot-progress from=n1 at=1@n1/6 bytes=200 totalBytes=400',
      '2100 n3 snapshot-progress from=n1 at=1@n1/6 bytes=400 totalBytes=400',
    ]);
  });

  test('keeps its estimate over a chunk without keys, and knows the size with the last chunk', () => {
    const { cluster, parts } = holdParts();
    const last = parts[4]!.chunk!;
    const pairs = parts.flatMap(({ chunk }) => chunk!.pairs);
    const chunks = [
      { ...last, pairs: pairs.slice(0, 1), bytes: 100, end: null },
      { ...last, pairs: [], bytes: 10, end: null },
      { ...last, pairs: [], bytes: 10, end: null },
      { ...last, pairs: pairs.slice(1), bytes: 30, end: null },
      { ...last, pairs: [], bytes: 10 },
    ];
    const totals = chunks.map((chunk, seq) => {
      cluster.deliver('n1', 'n3', { ...parts[0]!, seq, chunk });
      return cluster.status('n3').copy?.totalBytes;
    });
    expect(totals).toEqual([400, 400, 400, 150, 160]);
  });

  test('is silent while its disk is full', () => {
    const { cluster, parts, offer } = holdParts();
    cluster.setDiskFull('n3');
    cluster.deliver('n1', 'n3', offer, parts[0]!);
    expect(listAcks(cluster)).toEqual([]);
  });

  test.for([
    { by: -1, acks: [] },
    { by: 1, acks: [[0, null]] },
  ])('begins again only for a newer offer: its id differs by $by', ({ by, acks }) => {
    const { cluster, parts, offer } = holdParts();
    cluster.deliver('n1', 'n3', parts[0]!);
    cluster.forget();
    if (offer.reason === 'needs-snapshot')
      cluster.deliver('n1', 'n3', { ...offer, offer: { ...offer.offer, id: offer.offer.id + by } });
    expect(listAcks(cluster)).toEqual(acks);
  });

  test('takes no offer that would take back entries, and none that adds nothing', () => {
    const { cluster, parts, offer } = holdParts();
    cluster.deliver('n1', 'n3', ...parts);
    cluster.forget();
    cluster.deliver('n1', 'n3', { ...offer, stream: cluster.last('n3', 'n1', 'subscribe').stream });
    cluster.run(100);
    expect([listAcks(cluster), cluster.sentAt('n3', 'n1', 'subscribe')]).toEqual([[], [200]]);
  });

  test('drops the copy if entries arrive on the same stream', () => {
    const { cluster, offer } = holdParts();
    cluster.deliver('n1', 'n3', {
      ...cluster.last('n1', 'n2', 'append'),
      stream: offer.stream!,
      previous: at('0@-/0'),
      previousChain: 0,
      entries: [],
    });
    expect(cluster.status('n3').copy).toBeNull();
  });

  test('refuses a snapshot that does not match its hashes', () => {
    const { cluster, parts } = holdParts();
    const damaged = { ...parts[0]!, chunk: { ...parts[0]!.chunk!, pairs: [['k1', 'other'] as const] } };
    cluster.deliver('n1', 'n3', damaged, ...parts.slice(1));
    expect(cluster.events('entries-refused')).toEqual([
      expect.stringContaining('the snapshot does not match its hashes'),
    ]);
    expect(cluster.status('n3')).toMatchObject({ keys: 0, copy: null });
  });

  test('has not caught up before the leader accepts its stream', () => {
    const { cluster, parts } = holdParts();
    cluster.deliver('n1', 'n3', ...parts);
    cluster.run(100);
    cluster.deliver('n1', 'n3', cluster.last('n1', 'n3', 'heartbeat'));
    expect(cluster.status('n3').copy?.phase).toBe('catching-up');
  });

  test.for([
    { lagMs: 1000, phase: undefined },
    { lagMs: 1001, phase: 'catching-up' },
  ])('has caught up once it has what the leader had at most a second ago: $lagMs ms', ({ lagMs, phase }) => {
    const { cluster, parts } = holdParts({ 'election-timeout': '5s' });
    cluster.heal();
    cluster.deliver('n1', 'n3', ...parts);
    cluster.cut('n1', 'n3', 'append');
    cluster.request('n1', put());
    cluster.run(100);
    expect(cluster.status('n3').copy?.phase).toBe('catching-up');
    cluster.deliver('n1', 'n3', cluster.last('n1', 'n3', 'append'));
    cluster.request('n1', put());
    cluster.pause(lagMs);
    cluster.run(0);
    expect(cluster.status('n3').copy?.phase).toBe(phase);
  });
});

test.for([
  { roundTripsMs: [10, 10, 109], bytes: 256 + 300 },
  { roundTripsMs: [10, 10, 110], bytes: 256 + 200 - 50 },
  { roundTripsMs: [50, 10, 110], bytes: 256 + 200 - 50 },
  { roundTripsMs: [10, 500, 500, 500], bytes: 256 + 100 },
])('the window grows while chunks queue for less than 100 ms: $roundTripsMs', ({ roundTripsMs, bytes }) => {
  const window = new CopyWindow();
  for (const ms of roundTripsMs) window.noteAck(100, ms);
  expect(window.bytes).toBe(bytes);
});
