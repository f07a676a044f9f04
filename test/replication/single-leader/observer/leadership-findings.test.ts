import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { findElectionFinding } from '../../../../src/replication/single-leader/observer/leadership-findings.ts';
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { formatFinding, lookAfter, lookAtNodes, seen, silent, type Round } from '../rounds.ts';
import { epochOf, followerOf, leaderOf, membersOf, takenOver } from '../statuses.ts';

type Row = readonly [what: string, round: Round, ...findings: string[]];
type Fields = Partial<SingleLeaderStatus>;

/** The findings about the shard, without the good one and those about single nodes. */
function findAlarms(...rounds: readonly Round[]) {
  return lookAfter(...rounds).shards[0]!.findings.filter(
    ({ level, node }) => level !== 'good' && node === null,
  );
}

const refused = 'bad: no leader: writes are refused';
const waiting =
  'bad: no leader: writes are refused; the followers wait for the election timeout -> wait leader';
const voter = (id: string, over: Fields = {}) =>
  followerOf(id, 9, { settings: { failover: 'quorum' }, ...over });

describe('without a leader', () => {
  const naive = (id: string, over: Fields = {}) =>
    followerOf(id, 9, { settings: { failover: 'naive' }, ...over });
  const halt = { at: followerOf('n2').received, cause: 'misfit', reason: '' } as const;
  const candidate = { candidate: true };

  test.for<Row>([
    [
      'a subset is not promoted',
      [followerOf('n2', 9, { hasSubset: true }), followerOf('n3')],
      `${refused} -> promote n3`,
    ],
    [
      'a halted node is not promoted',
      [followerOf('n2', 9, { halt }), followerOf('n3')],
      `${refused} -> promote n3`,
    ],
    ['a follower will take over', [naive('n2')], waiting],
    ['but not without settings in its log', [naive('n2', { settingsAt: 0 })], `${refused} -> promote n2`],
    ['nor if its store has failed', [naive('n2', { stopped: 'failed' })], `${refused} -> promote n2`],
    ['nor if it is kept out', [naive('n2', { keptOut: true })], `${refused} -> promote n2`],
    [
      'unless a majority can elect it',
      [voter('n2', { keptOut: true }), voter('n3', { keptOut: true })],
      waiting,
    ],
    [
      'one candidate',
      [naive('n2', candidate), naive('n3')],
      'bad: no leader: writes are refused; n2 tries to take over -> wait leader',
    ],
    [
      'two candidates',
      [naive('n2', candidate), naive('n3', candidate)],
      'bad: no leader: writes are refused; n2 n3 try to take over -> wait leader',
    ],
  ])('%s', ([, round, ...findings]) => {
    expect(findAlarms(round).map(formatFinding)).toEqual(findings);
  });

  test('the advice names the shard, also the first one', () => {
    const { shards } = lookAtNodes([seen('n1', followerOf('n1'), leaderOf('n1'))]);
    expect(shards[0]!.findings.map(formatFinding)).toEqual([`${refused} -> promote n1 --shard 0`]);
  });

  test('of five voters, three are needed', () => {
    const five = membersOf(['n1', 'n2', 'n3', 'n4', 'n5']);
    const round = [silent('n1'), silent('n2'), silent('n3'), voter('n4', five), voter('n5', five)];
    expect(findAlarms(round)).toMatchObject([{ reason: 'an election needs 3 votes, but n1 n2 n3 are down' }]);
  });

  test('a waiting client gets only the reason of a finding about an election', () => {
    expect(findElectionFinding(findAlarms([naive('n2')]))).toMatchObject({
      kind: 'election-runs',
      text: 'the followers wait for the election timeout',
    });
    expect(findElectionFinding(findAlarms([followerOf('n2')]))).toBeNull();
  });
});

describe('an election that lacks votes names the missing voters', () => {
  const wiped = (id: string) => followerOf(id, 0, { disk: diskOf(id, 2) });
  const onlyN3 = voter('n3', { membership: { ...voter('n3').membership, voters: [diskOf('n3')] } });
  const n1AndN3 = voter('n3', { membership: { ...onlyN3.membership, voters: [diskOf('n1'), diskOf('n3')] } });

  test.for<Row>([
    ['down', [silent('n1'), silent('n2', 'stopped'), voter('n3')], 'n1 and n2 are down -> start n1,n2'],
    [
      'down and paused',
      [silent('n1'), silent('n2', 'paused'), voter('n3')],
      'n1 and n2 are not available -> start n1',
    ],
    ['paused', [silent('n1', 'paused'), wiped('n2'), voter('n3')], 'n1 is not available -> resume n1'],
    ['unresponsive', [silent('n1', 'running'), wiped('n2'), voter('n3')], 'n1 is not available'],
    ['one wiped', [wiped('n2'), n1AndN3], 'n2 has a new disk and cannot vote -> promote n3 --force'],
    [
      'both wiped',
      [wiped('n1'), wiped('n2'), voter('n3')],
      'n1 and n2 have new disks and cannot vote -> promote n3 --force',
    ],
    ['not yet voters', [silent('n1'), wiped('n2'), onlyN3], 'n1 and n2 cannot vote -> start n1'],
  ])('%s', ([, round, cause]) => {
    expect(findAlarms(round).map(formatFinding)).toEqual([
      `bad: no leader: writes are refused; an election needs 2 votes, but ${cause}`,
    ]);
  });
});

test.for([
  [
    { established: false },
    'writes are blocked: n1 waits for a majority to confirm its epoch and its members',
    'writes are blocked',
  ],
  [
    { lease: false },
    'n1 has no lease and acknowledges no writes: no majority answers it',
    'n1 has no lease and acknowledges no writes',
  ],
] as const)('a leader with %j cannot serve', ([over, text, brief]) => {
  expect(findAlarms([leaderOf('n1', 9, over)])).toEqual([
    { level: 'bad', node: null, text, brief, next: null, topic: 'no-writes', outage: 'no majority' },
  ]);
});

describe('several leaders', () => {
  const leading = (id: string, number: number, settings = {}) =>
    leaderOf(id, 9, { epoch: epochOf(number, id), settings });
  const unfenced = { fencing: 'off', catch: 'off' };
  const caught = { fencing: 'off', catch: 'older' };
  const split = 'bad: 2 leaders: n1 (1@n1) and n2 (2@n2), a split brain with fencing off -> set fencing=on';

  test.for<Row>([
    [
      'fencing in one of them will end it',
      [leading('n1', 1), leading('n2', 2, unfenced)],
      'bad: 2 leaders: n1 (1@n1) has not heard of n2 (2@n2)',
    ],
    [
      'the old ones are listed newest first',
      [leading('n1', 1), leading('n2', 2), leading('n3', 3)],
      'bad: 3 leaders: n2 (2@n2), n1 (1@n1) have not heard of n3 (3@n3)',
    ],
    ['without fencing, they stay', [leading('n1', 1, unfenced), leading('n2', 2, unfenced)], split],
    [
      'fencing excludes the safety catch',
      [leading('n1', 1, caught), leading('n2', 2, caught)],
      `${split} catch=off`,
    ],
  ])('%s', ([, round, ...findings]) => {
    expect(findAlarms(round).map(formatFinding)).toEqual(findings);
  });
});

describe('leaders that were shot by the safety catch', () => {
  const settings = { fencing: 'off', catch: 'shoot' };
  const n1 = leaderOf('n1', 9, { settings });
  const n2 = leaderOf('n2', takenOver('n2', 9), { settings });

  test.for<Row>([
    [
      'two of them would shoot again',
      [n1, n2],
      'bad: no leader: writes are refused; n1 and n2 shut each other down when they meet, so start only n2 -> start n2',
    ],
    ['one would not', [{ ...n1, role: 'follower' }, n2], refused],
    [
      'nor those with another catch',
      [n1, n2].map((one) => ({ ...one, settings: { catch: 'older' } })),
      refused,
    ],
  ])('%s', ([, before, ...findings]) => {
    expect(findAlarms(before, [silent('n1'), silent('n2', 'stopped')]).map(formatFinding)).toEqual(findings);
  });

  test.for<Row>([
    [
      'one that is down endangers the leader',
      [silent('n1'), n2],
      'caution: without fencing, the safety catch shuts n2 down when you start n1 -> set fencing=on catch=off',
    ],
    ['not if it is only paused', [silent('n1', 'paused'), n2]],
    ['not if the leader fences', [silent('n1'), { ...n2, settings: { fencing: 'on' } }]],
  ])('%s', ([, round, ...findings]) => {
    expect(findAlarms([n1, n2], round).map(formatFinding)).toEqual(findings);
  });
});
