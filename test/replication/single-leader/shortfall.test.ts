import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import { formatFinding, lookAfter, silent } from './rounds.ts';
import { follower, leader, observe, successor } from './servers/probes.ts';
import { followerOf, leaderOf } from './statuses.ts';

describe('built-in nodes without a leader', () => {
  const followers = [followerOf('n2', 87), followerOf('n3', 80)];
  const ahead = [leaderOf('n1', 188), ...followers];

  test.for([
    ['killed', silent('n1')],
    ['paused', silent('n1', 'paused')],
    ['wiped', { ...silent('n1'), disk: diskOf('n1', 2) }],
  ] as const)('still lack what the %s leader had', ([, gone]) => {
    const [shard] = lookAfter(ahead, [gone, ...followers]).shards;
    expect(shard!.replicas).toMatchObject({
      n2: { behind: 0, shortfall: { node: 'n1', atLeast: 101 } },
      n3: { behind: 7, shortfall: { node: 'n1', atLeast: 108 } },
    });
    expect(shard!.findings.map(formatFinding)).toContain(
      'caution: n1 had at least 101 entries that followers lack',
    );
  });

  test('have an ordinary lag again once the leader is back', () => {
    const [shard] = lookAfter(ahead, [silent('n1'), ...followers], ahead).shards;
    expect(shard!.replicas['n2']).toMatchObject({ behind: 101, shortfall: null });
  });

  test.for([
    [9, 'promote n3'],
    [8, 'promote n3 --force'],
  ] as const)('advise the sound n3 with %i of 9 entries, and not the diverged n2', ([end, advice]) => {
    const diverged = (status: SingleLeaderStatus) => ({ ...status, digest: { ...status.digest, value: -1 } });
    const compared = [leaderOf('n1', 8), diverged(followerOf('n2', 8)), followerOf('n3', 8)];
    const [shard] = lookAfter(compared, [
      silent('n1'),
      diverged(followerOf('n2', 9)),
      followerOf('n3', end),
    ]).shards;
    expect(shard!.findings[0]!.next).toBe(advice);
  });
});

describe('servers without a leader', () => {
  const ahead = { ...leader, received: 158, applied: 158 };

  test('lack what the leader had, until it is back', () => {
    const { look } = observe({ unit: 'transaction' });
    look(ahead, follower);
    const vacant = look('killed', follower);
    expect(vacant.replicas['n2']).toMatchObject({ behind: 0, shortfall: { node: 'n1', atLeast: 58 } });
    expect(vacant.findings.map(formatFinding)).toContain(
      'caution: n1 had at least 58 transactions that n2 lacks',
    );
    expect(look(ahead, follower)).toMatchObject({
      notes: [],
      replicas: { n2: { behind: 58, shortfall: null } },
    });
  });

  test('keep the loss after a promotion, a restart of the supervisor and a second failover', () => {
    const before = observe({ unit: 'transaction' });
    before.look(ahead, follower, follower);
    expect(before.look('killed', successor).notes[0]!.brief).toBe(
      'epoch 2@n2 lacks at least 68 transactions',
    );

    const { observer, look } = observe({ unit: 'transaction' });
    observer.memory.load(JSON.parse(JSON.stringify(before.observer.memory.dump())));
    look('killed', successor);
    const third = {
      ...successor,
      branch: 'c',
      ancestors: [...successor.ancestors, { branch: 'b', offset: 98 }],
    };
    expect(look('killed', 'killed', third).notes[0]!.brief).toBe('epoch 3@n3 lacks at least 70 transactions');
  });

  test('claim no shortfall under consensus, where a follower can have more than its offset shows', () => {
    const { look } = observe({ electsSafely: true });
    look(ahead, follower);
    expect(look('killed', follower).replicas['n2']).toMatchObject({ shortfall: null });
  });

  test('advise a sound follower, and not a diverged one', () => {
    const { look } = observe({ options: { failover: 'manual' } });
    const followers = [{ ...follower, digest: 'y' }, follower];
    look(leader, ...followers);
    expect(look('killed', ...followers).findings[0]!.next).toBe('promote n3');
  });
});

test('a server that took a write as a follower has forked, falls behind, and begins no epoch', () => {
  const { look } = observe();
  look(leader, follower);
  const report = look(
    { ...leader, received: 140, applied: 140 },
    { ...follower, errant: '0-2-101', digest: 'y' },
  );
  expect(report).toMatchObject({ contents: 'forked', notes: [], replicas: { n2: { behind: 40 } } });
  expect(report.findings.map(formatFinding)).toContain('caution: n2 took a write as a follower: 0-2-101');
});

test('on MySQL, errant GTIDs are a write on a follower only if the server wrote them while it followed', () => {
  const [first, second] = [1, 2].map((n) => `0000000${n}-0000-0000-0000-000000000000`) as [string, string];
  const describeFollower = (followerWrites: number) =>
    observe().look(
      { ...leader, gtids: { all: `${first}:1-100`, uuid: first } },
      { ...follower, gtids: { all: `${first}:1-100,${second}:1`, uuid: second, followerWrites } },
    ).findings[0]!.text;
  expect(describeFollower(1)).toBe(`took a write as a follower: ${second}:1`);
  expect(describeFollower(0)).toBe(`has entries that the leader lacks: ${second}:1`);
});

test('a discarded write on a follower stays known until a reset, unlike the fork of an old leader', () => {
  const before = observe();
  before.look(leader, follower, { ...follower, errant: '0-3-101' });
  before.observer.noteEvent({ tMs: 0, node: 'n1', name: 'rewound', fields: { entries: 1 } });
  before.observer.noteEvent({ tMs: 0, node: 'n2', name: 'rewound', fields: { asFollower: true } });
  before.look(leader, follower, { ...follower, incarnation: 2 });

  const { observer, look } = observe();
  observer.memory.load(JSON.parse(JSON.stringify(before.observer.memory.dump())));
  expect(look(leader, follower, follower).notes).toMatchObject(
    ['n2', 'n3'].map((id) => ({
      text: `${id} took a write as a follower, which it has discarded`,
      topic: 'lost-writes',
    })),
  );
  observer.forget();
  expect(look(leader, follower, follower).notes).toEqual([]);
});
