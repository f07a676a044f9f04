import { expect, test } from 'vitest';
import { put, Replicas } from './replicas.ts';

const options = { 'log-keep': '1KB', 'election-timeout': '300ms' };

/** One such entry is less than `log-keep`, and two are more. */
function write(cluster: Replicas, count: number, leader = 'n1', chars = 600): void {
  const first = cluster.status(leader).received.index + 1;
  cluster.request(
    leader,
    ...Array.from({ length: count }, (_, i) => put(`k${first + i}`, 'v'.repeat(chars))),
  );
}

const bases = (cluster: Replicas, ...nodes: readonly string[]) =>
  nodes.map((node) => cluster.status(node).base.index);

test('each node keeps log-keep of its log, and reports its trimming once a minute', () => {
  const cluster = new Replicas({ ...options, 'election-timeout': '100s' }, 2);
  for (const ms of [100, 59_900, 100]) {
    write(cluster, 3);
    cluster.pause(ms);
    cluster.run(0);
  }
  expect(cluster.events('trimmed')).toEqual([
    '100 n1 trimmed to=1@n1/3 keep=1KB',
    '100 n2 trimmed to=1@n1/3 keep=1KB',
    '60100 n1 trimmed to=1@n1/9 keep=1KB',
    '60100 n2 trimmed to=1@n1/9 keep=1KB',
  ]);
});

test('a node trims 256 KiB at a time, with 5 ms between the steps', () => {
  const cluster = new Replicas(options, 2);
  write(cluster, 2, 'n1', 132_000);
  write(cluster, 2);
  cluster.run(104);
  expect(bases(cluster, 'n1', 'n2')).toEqual([3, 3]);
  cluster.run(1);
  expect(bases(cluster, 'n1', 'n2')).toEqual([4, 4]);
  expect(cluster.sentAt('n2', 'n1', 'subscribe')).toEqual([0]);
});

test('a member that answers holds entries back, and a suspected one needs a snapshot when it returns', () => {
  const cluster = new Replicas(options);
  cluster.stop('n3');
  write(cluster, 4);
  cluster.run(400);
  expect(bases(cluster, 'n1', 'n2')).toEqual([2, 2]);
  expect(cluster.status('n1').followers).toHaveLength(2);
  cluster.run(100);
  expect(bases(cluster, 'n1', 'n2')).toEqual([4, 4]);
  expect(cluster.status('n1').followers).toHaveLength(1);
  cluster.start('n3');
  cluster.run(100);
  expect(cluster.events('snapshot-taken')).toEqual([
    expect.stringContaining('why=its part of the log is gone'),
  ]);
});

test('under rejoin=refuse, a follower whose part of the log is gone gets no snapshot until the setting changes', () => {
  const cluster = new Replicas({ ...options, rejoin: 'refuse' });
  cluster.stop('n3');
  write(cluster, 4);
  cluster.run(500);
  cluster.start('n3');
  cluster.run(2000);
  expect(cluster.events('kept-out', 'snapshot-taken')).toEqual([
    expect.stringMatching(/n3 kept-out .* entries=0/),
  ]);
  cluster.set({ rejoin: 'discard' });
  cluster.run(2000);
  expect([cluster.status('n3').keptOut, cluster.end('n3')]).toEqual([false, cluster.end('n1')]);
});

test('a follower whose log ends at the base of the leader needs no snapshot', () => {
  const cluster = new Replicas(options);
  cluster.stop('n3');
  write(cluster, 2);
  cluster.run(500);
  cluster.start('n3');
  cluster.run(100);
  expect([bases(cluster, 'n1'), cluster.end('n3'), cluster.events('snapshot-taken')]).toEqual([
    [2],
    '1@n1/4',
    [],
  ]);
});

test('nothing is trimmed that no majority has', () => {
  const cluster = new Replicas(options);
  cluster.isolate('n1');
  write(cluster, 4);
  cluster.run(500);
  expect(bases(cluster, 'n1')).toEqual([2]);
});

test('entries of an older epoch stay until a majority has the start of this one', () => {
  const cluster = new Replicas(options, 2);
  write(cluster, 4);
  cluster.cut('n2', 'n1', 'append');
  cluster.promote('n2', 2);
  cluster.run(200);
  expect(bases(cluster, 'n1', 'n2')).toEqual([0, 0]);
  cluster.heal();
  cluster.run(200);
  expect(bases(cluster, 'n1', 'n2')).toEqual([4, 4]);
});

test('under quorum failover, entries stay until a majority has the newest change of members', () => {
  const cluster = new Replicas({ ...options, failover: 'quorum' });
  write(cluster, 4);
  cluster.cut('n1', '*', 'append');
  cluster.setMembers('n1', 'n2');
  cluster.run(100);
  expect(bases(cluster, 'n1')).toEqual([0]);
});

test('a follower trims nothing on a stream that the leader has not accepted', () => {
  const cluster = new Replicas(options, 2);
  write(cluster, 4);
  write(cluster, 1, 'n1', 1);
  const append = cluster.last('n1', 'n2', 'append');
  cluster.deliver('n1', 'n2', { ...append, previous: { ...append.previous, index: 99 } });
  cluster.cut('n2', 'n1');
  cluster.run(100);
  expect(bases(cluster, 'n1', 'n2')).toEqual([4, 0]);
});

test('a node with a full disk trims nothing', () => {
  const cluster = new Replicas(options, 2);
  write(cluster, 4);
  cluster.setDiskFull('n2');
  cluster.run(100);
  expect(bases(cluster, 'n1', 'n2')).toEqual([4, 0]);
});

test('what snapshots have left behind is purged in steps, without an event', () => {
  const cluster = new Replicas({}, 1);
  let leftovers = 3;
  Object.assign(cluster.store('n1').snapshots, {
    hasLeftovers: () => leftovers > 0,
    purgeLeftovers: () => (leftovers -= 1),
  });
  const leftAt = (ms: number): number => {
    cluster.runTo(ms);
    return leftovers;
  };
  expect([100, 105, 110, 200].map(leftAt)).toEqual([2, 1, 0, 0]);
  expect(cluster.events('trimmed')).toEqual([]);
});

test('a follower that can rewind does so before it takes a snapshot', () => {
  const cluster = new Replicas(options);
  cluster.isolate('n1');
  write(cluster, 1);
  cluster.promote('n2', 2);
  write(cluster, 4, 'n2');
  cluster.run(500);
  cluster.heal();
  cluster.run(100);
  expect(cluster.events('rewound', 'snapshot-taken')).toEqual([
    '600 n1 rewound to=1@n1/2 entries=1',
    expect.stringContaining('600 n2 snapshot-taken for=n1'),
  ]);
});

test('a snapshot lists the lost entries that the log still has, and counts the trimmed ones', () => {
  const cluster = new Replicas(options);
  cluster.stop('n3');
  write(cluster, 4);
  cluster.run(500);
  cluster.stop('n1');
  cluster.start('n3');
  cluster.promote('n3', 2);
  cluster.run(600);
  expect(cluster.events('snapshot-installed')).toEqual([expect.stringContaining('unlisted=2')]);
  expect(cluster.status('n2').discarded).toMatchObject([{ from: 5, to: 6 }]);
});
