import { describe, expect, test } from 'vitest';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import type { Request } from '../../../../src/replication/requests/request.ts';
import { at, epoch, get, put, Replicas, sql } from './replicas.ts';

/** n1 takes these writes alone, while n2 begins the epoch 2@n2 after `1@n1/3`. */
function fork(options: ModeOptions, ...lost: readonly Request[]): Replicas {
  const cluster = new Replicas(options);
  cluster.request('n1', put('x', 'kept'));
  cluster.isolate('n1');
  for (const request of lost) cluster.request('n1', request);
  cluster.promote('n2', 2);
  return cluster;
}

function rejoin(cluster: Replicas): void {
  cluster.heal();
  cluster.run(100);
}

test('a former leader undoes the entries that the next one lacks, and reports each', () => {
  const identified = { ...put('x', 'lost'), client: 'alice', seq: 7 };
  const cluster = fork({}, identified, put('y'), { op: { kind: 'del', keys: ['x', 'y'] } });
  cluster.set({ sync: 'all' });
  rejoin(cluster);
  expect(cluster.events('discarded', 'rewound')).toEqual([
    '100 n1 discarded at=1@n1/4 by=alice#7 key=x entry=null acknowledged=true',
    '100 n1 discarded at=1@n1/5 by=null key=y entry=null acknowledged=true',
    '100 n1 discarded at=1@n1/6 by=null key=x,y entry=null acknowledged=true',
    '100 n1 discarded at=1@n1/7 by=null key=null entry=config acknowledged=false',
    '100 n1 rewound to=1@n1/3 entries=4',
  ]);
  expect(cluster.status('n1')).toMatchObject({
    committed: at('1@n1/3'),
    settings: { sync: 'none' },
    digest: cluster.status('n2').digest,
    rewinding: false,
    keptOut: false,
  });
  expect(cluster.request('n1', get())()).toMatchObject({ result: { value: 'kept' } });
});

describe('a discarded write', () => {
  test.for([
    { sync: 'none', restarts: false, known: { acknowledged: true } },
    { sync: 'none', restarts: true, known: { acknowledged: true } },
    { sync: '1', restarts: false, known: { acknowledged: false, needs: 2 } },
    { sync: 'all', restarts: true, known: { acknowledged: null, needs: 3 } },
  ])('of a leader under sync=$sync, restarted $restarts, is kept as $known', ({ sync, restarts, known }) => {
    const cluster = fork({ sync }, put());
    if (restarts) cluster.start('n1');
    // A restarted leader learns with its first answer what the rule covers.
    cluster.request('n1', { op: { kind: 'del', keys: ['absent'] } });
    rejoin(cluster);
    expect(cluster.status('n1').discarded).toEqual([{ epoch: epoch('1@n1'), from: 4, to: 4, ...known }]);
  });

  test('needs no number of disks if its leader may go on alone', () => {
    const cluster = fork({ sync: '1', 'on-sync-lost': 'degrade' }, put());
    rejoin(cluster);
    expect(cluster.status('n1').discarded).toEqual([
      { epoch: epoch('1@n1'), from: 4, to: 4, acknowledged: false },
    ]);
  });

  test('needs no number of disks if it is older than the newest settings', () => {
    const cluster = fork({ sync: '1' }, put());
    cluster.set({ sync: 'all' });
    cluster.request('n1', put());
    rejoin(cluster);
    expect(
      cluster
        .store('n1')
        .local.discarded()
        .map(({ needs }) => needs),
    ).toEqual([undefined, undefined, 3]);
  });

  test('of a follower was acknowledged if its leader has reported it as covered', () => {
    const cluster = new Replicas();
    cluster.cut('n1', 'n2');
    for (const request of [put(), put()]) cluster.request('n1', request);
    cluster.set({ sync: 'all' });
    cluster.request('n1', put());
    cluster.stop('n1');
    expect(cluster.status('n3').discarded).toEqual([]);
    cluster.promote('n2', 2);
    expect(cluster.status('n3').discarded).toEqual([
      { epoch: epoch('1@n1'), from: 3, to: 4, acknowledged: true },
      { epoch: epoch('1@n1'), from: 6, to: 6, acknowledged: null, needs: 3 },
    ]);
  });

  test('of a later epoch says nothing about what this node acknowledged as a leader', () => {
    const cluster = new Replicas({ sync: 'all' });
    cluster.isolate('n3');
    cluster.promote('n2', 2);
    cluster.request('n2', put());
    cluster.heal();
    cluster.promote('n3', 3);
    expect(cluster.status('n1').discarded).toMatchObject([{ epoch: epoch('2@n2'), acknowledged: null }]);
  });

  test('does not count as acknowledged because a later leader covers its entry', () => {
    const cluster = new Replicas({ sync: 'all' });
    cluster.cut('*', 'n1');
    cluster.request('n1', put());
    cluster.stop('n1');
    cluster.cut('n2', 'n3', 'append');
    cluster.command('n2', { kind: 'promote', epoch: epoch('2@n2'), settings: { sync: '1' } });
    cluster.run(100);
    expect(cluster.status('n2').committed).toEqual(at('1@n1/3'));
    for (const node of ['n2', 'n3']) expect(cluster.status(node).acknowledged).toEqual([at('1@n1/2')]);
  });

  test.for([
    { setting: 'discard', kept: undefined },
    { setting: 'keep', kept: true },
  ])('is marked for a restore by the setting of the new leader: rejoin=$setting', ({ setting, kept }) => {
    const cluster = fork({}, put());
    cluster.set({ rejoin: setting }, 'n2');
    rejoin(cluster);
    expect(
      cluster
        .store('n1')
        .local.discarded()
        .map((entry) => entry.kept),
    ).toEqual([kept]);
  });
});

test('a follower cuts entries that it has not applied, and knows no more as committed than before', () => {
  const cluster = new Replicas({ sync: 'all', apply: 'committed', log: 'statement' });
  cluster.delay('n2', 'n1', 10);
  cluster.request('n1', put());
  cluster.cut('n1', 'n2');
  cluster.request('n1', put());
  cluster.stop('n1');
  cluster.cut('n2', 'n3', 'append');
  cluster.promote('n2', 2);
  expect(cluster.events('rewound')).toEqual(['0 n3 rewound to=1@n1/3 entries=1']);
  expect(cluster.status('n3').committed).toEqual(at('1@n1/2'));
});

test('a follower does not rewind entries of the running turn, and does when the reject comes again', () => {
  const cluster = new Replicas({}, 2);
  cluster.isolate('n2');
  cluster.request('n1', put());
  const append = cluster.last('n1', 'n2', 'append');
  const reject = {
    class: 'reject',
    reason: 'fork',
    epoch: append.epoch,
    stream: append.stream,
    fork: at('1@n1/2'),
    rejoin: 'discard',
  } as const;
  cluster.deliver('n1', 'n2', append, reject);
  expect(cluster.end('n2')).toBe('1@n1/3');
  cluster.deliver('n1', 'n2', reject);
  expect(cluster.end('n2')).toBe('1@n1/2');
});

describe('rejoin=refuse', () => {
  test('keeps a node with such writes out, reports that once, and lets it in when the setting changes', () => {
    const cluster = fork({ rejoin: 'refuse' }, put());
    cluster.heal();
    cluster.run(400);
    expect(cluster.status('n1')).toMatchObject({ keptOut: true, rewinding: true, received: at('1@n1/4') });
    expect(cluster.status('n2')).toMatchObject({ keptOut: false, rewinding: false });
    expect(cluster.events('kept-out')).toEqual(['100 n1 kept-out after=1@n1/3 entries=1']);
    cluster.set({ rejoin: 'discard' }, 'n2');
    cluster.run(300);
    expect(cluster.status('n1')).toMatchObject({ keptOut: false, received: at('2@n2/5') });
    expect(cluster.events('kept-out')).toHaveLength(1);
  });

  test('lets a node in whose extra entries are no writes', () => {
    const cluster = fork({ rejoin: 'refuse' });
    cluster.set({ sync: '1' });
    rejoin(cluster);
    expect([cluster.end('n1'), cluster.events('kept-out')]).toEqual(['2@n2/4', []]);
  });

  test('also stops a copy that has begun', () => {
    const cluster = fork({}, sql());
    cluster.request('n2', put());
    cluster.runTo(500);
    cluster.heal();
    cluster.cut('n2', 'n1', 'snapshot');
    cluster.runTo(600);
    expect(cluster.status('n1').copy?.phase).toBe('copying');
    cluster.set({ rejoin: 'refuse' }, 'n2');
    cluster.run(300);
    expect(cluster.status('n1')).toMatchObject({ keptOut: true, copy: null });
  });
});

test('a write without old values leaves by a snapshot, and is listed', () => {
  const cluster = fork({ log: 'statement' }, put('x', 'lost'));
  rejoin(cluster);
  expect(cluster.events('snapshot-taken', 'discarded', 'rewound')).toEqual([
    '100 n2 snapshot-taken for=n1 at=2@n2/4 keys=1 why=it cannot undo the entries that the leader lacks locking=false',
    '100 n1 discarded at=1@n1/4 by=null key=x entry=null acknowledged=true',
  ]);
  expect(cluster.request('n1', get())()).toMatchObject({ result: { value: 'kept' } });
});
