import { describe, expect, test } from 'vitest';
import type { Entry } from '../../../../src/replication/log/entry.ts';
import { epochAt } from '../../../../src/replication/log/position.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { PastDigests } from '../../../../src/replication/single-leader/replica/past-digests.ts';
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import type { ClusterReport } from '../../../../src/replication/status/observer.ts';
import { put, Replicas } from '../replica/replicas.ts';
import { createObserver, lookAfter, playRound, seen, silent, type Round } from '../rounds.ts';
import { epochOf, followerOf, leaderOf, type LogShape } from '../statuses.ts';

/** Gives a status the digests of its entries. They are wrong from `from` until before `until`. */
function applied(status: SingleLeaderStatus, from = Infinity, until = Infinity): SingleLeaderStatus {
  const past = new PastDigests();
  let { digest } = status;
  for (let index = 1; index <= status.received.index; index += 1) {
    const at = { epoch: epochAt(status.epochs, index), index };
    digest = { kind: 'rows', at, value: index >= from && index < until ? -index : index };
    past.add({ at, chain: status.chain } as Entry, digest);
  }
  return { ...status, digest, pastDigests: past.list() };
}

/** `diverged: n2 same, n3 diverged`. */
function summarize({ shards: [shard] }: ClusterReport): string {
  const results = Object.entries(shard!.compared!).map(([id, { result }]) => `${id} ${result}`);
  return `${shard!.contents}: ${results.join(', ')}`;
}

const n1 = (end: number): SingleLeaderStatus => applied(leaderOf('n1', end));
const n2 = (end: number, from?: number): SingleLeaderStatus => applied(followerOf('n2', end), from);
const n3 = (end: number, from?: number, until?: number): SingleLeaderStatus =>
  applied(followerOf('n3', end), from, until);
const ledByN2 = (kept: number, end: number): LogShape => [
  [epochOf(1, 'n1'), kept],
  [epochOf(2, 'n2'), end],
];

test('one round compares a follower that is d entries behind within 2d entries of its position', () => {
  for (let end = 100; end <= 132; end += 1) {
    for (const lag of [1, 2, 3, 7, 16, 31]) {
      const { compared } = lookAfter([n1(end + lag), n2(end, 1)]).shards[0]!;
      expect(compared!['n2']!.result).toBe('diverged');
      expect(end - compared!['n2']!.at!).toBeLessThan(2 * lag);
    }
  }
});

test('replicas keep the same past digests, however their entries were batched', () => {
  const cluster = new Replicas({}, 2);
  cluster.isolate('n2');
  for (let i = 0; i < 11; i += 1) cluster.request('n1', put(`key${i}`));
  cluster.heal();
  cluster.run(1000);
  const { pastDigests } = cluster.status('n1');
  expect(pastDigests.map(({ digest }) => digest.at.index)).toEqual([13, 10, 12, 8]);
  expect(cluster.status('n2').pastDigests).toEqual(pastDigests);
});

describe('after n3 has diverged while both followers lag', () => {
  const found: Round = [n1(131), n2(121), n3(105, 90)];

  test.for<readonly [when: string, result: string, ...rounds: Round[]]>([
    ['at once', 'diverged: n2 same, n3 diverged'],
    ['while it is down', 'diverged: n2 same, n3 diverged', [n1(140), n2(140), silent('n3')]],
    [
      'if only a point before it is common',
      'diverged: n2 same, n3 diverged',
      [n1(131), n2(131), { ...n3(107, 90), pastDigests: n3(70).pastDigests }],
    ],
    ['without a leader', 'diverged: n1 same, n2 same, n3 diverged', [silent('n1'), n2(125), n3(111, 90)]],
    [
      "once the leader's disk is lost",
      'diverged: n3 diverged, n2 same',
      [{ ...silent('n1'), disk: diskOf('n1', 2) }, n3(131, 90), n2(131)],
    ],
    [
      'after a failover',
      'diverged: n1 same, n3 diverged',
      [silent('n1'), applied(leaderOf('n2', ledByN2(121, 130))), silent('n3')],
    ],
    [
      'if it is promoted',
      'diverged: n1 diverged',
      [silent('n1'), silent('n2'), applied(leaderOf('n3', 105), 90)],
    ],
    ['once it matches again', 'behind: n2 same, n3 same', [n1(201), n2(199), n3(171, 90, 140)]],
    [
      'once it has rewound the cause',
      'unknown: n1 same, n3 same',
      [silent('n1'), applied(leaderOf('n2', ledByN2(80, 82))), n3(80)],
    ],
    [
      'once it has a new disk',
      'unknown: n2 same',
      [n1(140), n2(140), { ...silent('n3'), disk: diskOf('n3', 2) }],
    ],
    ['once it is removed', 'equal: n2 same', [n1(140), n2(140)]],
  ])('%s, the contents are %s', ([, result, ...rounds]) => {
    expect(summarize(lookAfter(found, ...rounds))).toBe(result);
  });

  test('a reset ends it, also if the round before it is reported again', () => {
    const observer = createObserver();
    playRound(observer, found);
    observer.forget();
    observer.report([seen('n1', n1(131)), seen('n2', n2(121)), seen('n3', n3(105, 90))], 1000);
    expect(summarize(playRound(observer, [n1(2), n2(2), silent('n3')]))).toBe('unknown: n2 same');
  });
});

test('two followers that differ stay a divergence until the leader shows which one is wrong', () => {
  const observer = createObserver();
  const rounds = [
    [n1(131), n2(105), n3(105, 105)],
    [n1(133), n2(106), n3(107, 105)],
    [n1(135), n2(129), n3(130, 105)],
  ];
  expect(rounds.map((round) => summarize(playRound(observer, round)))).toEqual([
    'diverged: ',
    'diverged: ',
    'diverged: n2 same, n3 diverged',
  ]);
});

test('an empty node is not compared with the time before the first entry', () => {
  expect(summarize(lookAfter([followerOf('n1', 0), n2(0)], [n1(9), n2(0)]))).toBe('behind: ');
});

test.for<readonly [what: string, result: string, round: Round]>([
  ['a forked log', 'forked: n1 same', [n1(9), applied(leaderOf('n2', ledByN2(4, 9)), 5)]],
  [
    'another history with the same positions',
    'behind: ',
    [n1(9), applied(followerOf('n2', 8, { chain: 8 }), 1)],
  ],
  ['an unaudited node', 'unknown: ', [n1(9), { ...seen('n2', n2(8, 1)), isAudited: false }]],
])('%s is no divergence', ([, result, round]) => {
  expect(summarize(lookAfter(round))).toBe(result);
});
