import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../../src/replication/node-id.ts';
import type { Halt, SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { formatFinding, lookAfter, lookAtNodes, seen, silent, type Round } from '../rounds.ts';
import { epochOf, followerOf, leaderOf, membersOf, takenOver } from '../statuses.ts';

const shardAfter = (...rounds: readonly Round[]) => lookAfter(...rounds).shards[0]!;
const n1 = leaderOf('n1');
const n2 = (over: Partial<SingleLeaderStatus> = {}, entries = 9) => followerOf('n2', entries, over);
const halted = (cause: Halt['cause']) =>
  n2({ stopped: 'halted', halt: { at: n1.received, cause, reason: '' } });
const copy = { phase: 'copying', from: 'n1', at: n1.received, bytes: 500, totalBytes: 2000 } as const;
const catchingUp = { copy: { ...copy, phase: 'catching-up' } } as const;
const addingN2 = leaderOf('n1', 9, membersOf(['n1', 'n2'], ['n2']));
const quorum = { settings: { failover: 'quorum' } };

describe('a node has one finding, and its troubles in single words', () => {
  test.for<readonly [finding: string, round: Round, ...troubles: string[]]>([
    ['n2 halted -> skip n2', [n1, halted('misfit')]],
    ['n2 halted -> node rm n2', [n1, halted('page-size')]],
    ['n2 halted -> kill n2 --wipe', [n1, halted('diverged')]],
    ['n2 has 1 open transaction -> sql COMMIT', [n1, n2({ openTransactions: 1 })]],
    [
      'n2 stays out with writes that the leader lacks (rejoin is refuse) -> set rejoin=keep',
      [leaderOf('n3', takenOver('n3', 5)), n2({ keptOut: true })],
      'kept-out',
      'forked',
    ],
    [
      'n2 needs a part of the log that the leader has removed, and stays out (rejoin is refuse) -> set rejoin=discard',
      [n1, n2({ keptOut: true }, 2)],
      'kept-out',
    ],
    ['n2 waits for the leader, to compare logs', [n1, n2({ rewinding: true })], 'rewinding'],
    ['n2 has entries that the leader lacks', [leaderOf('n3', takenOver('n3', 5)), n2()], 'forked'],
    ['n2 acknowledges without its followers', [n1, n2({ degraded: true })], 'degraded'],
    ['n2 is 2 entries behind', [n1, n2({ candidate: true }, 7)], 'candidate'],
    ['n2 copies a snapshot from n1 (25% of about 2.0 KB)', [n1, n2({ copy }, 0)], 'copying'],
    [
      'n2 copies a snapshot from n1 (0%)',
      [n1, n2({ copy: { ...copy, bytes: 0, totalBytes: 0 } }, 0)],
      'copying',
    ],
    ['n2 catches up after its snapshot (1 entry behind)', [n1, n2(catchingUp, 8)], 'catching-up'],
    ['n2 catches up after its snapshot', [n2(catchingUp)], 'catching-up'],
    ['n2 is joining', [addingN2, n2()], 'joining'],
    [
      'n2 has a new disk and does not vote yet (9 entries behind)',
      [leaderOf('n1', 9, quorum), n2({ disk: diskOf('n2', 2) }, 0)],
      'non-voting',
    ],
  ])('%s', ([finding, round, ...troubles]) => {
    const { findings, replicas } = shardAfter(round);
    expect(findings.filter(({ node }) => node !== null).map(formatFinding)).toEqual([`caution: ${finding}`]);
    expect(replicas['n2']!.troubles).toEqual(troubles);
  });

  test('every disk is a full member until a log has settings', () => {
    const fresh = n2({ ...quorum, membership: { ...n1.membership, voters: [] } }, 0);
    expect(shardAfter([fresh]).replicas['n2']).toMatchObject({ member: 'full' });
  });

  test('only an entry that does not fit can be skipped', () => {
    expect(shardAfter([halted('misfit')]).replicas['n2']).toMatchObject({ skippable: { text: '1@n1/9' } });
    expect(shardAfter([halted('pages-misfit')]).replicas['n2']).toMatchObject({ skippable: null });
  });
});

describe('the advice for a node with entries that the leader lacks', () => {
  const settings = { fencing: 'off', catch: 'off' };
  const successor = leaderOf('n3', takenOver('n3', 5), { settings });
  const adviceFor = (...rounds: readonly Round[]) =>
    shardAfter(...rounds).findings.find(({ node }) => node === 'n2')!.next;

  test('is to end a split brain', () => {
    expect(adviceFor([{ ...n1, settings }, n2(), successor])).toBe('set fencing=on');
  });

  test('is not that of another finding', () => {
    const shooter = { ...n1, settings: { catch: 'shoot' } };
    expect(adviceFor([shooter], [silent('n1'), n2(), successor])).toBeNull();
    expect(
      adviceFor([silent('n1'), { ...successor, ...quorum, lease: false }, n2({ disk: diskOf('n2', 2) })]),
    ).toBeNull();
  });
});

describe('nodes that agree are outdated if a silent one has reached a later epoch', () => {
  const later = takenOver('n3', 9);
  const before = [followerOf('n2', later), leaderOf('n3', later), followerOf('n4')];
  const leads = 'bad: n1 leads the old epoch 1@n1, but n2 has reached 2@n3';

  test.for<readonly [finding: string, round: Round]>([
    [`${leads} -> start n2,n3`, [n1, silent('n2'), silent('n3', 'stopped'), silent('n4')]],
    [`${leads} -> resume n3`, [n1, silent('n2', 'running'), silent('n3', 'paused'), silent('n4')]],
    [leads, [n1, silent('n2', 'running'), silent('n4')]],
    [
      'caution: n1 has only the old epoch 1@n1, but n2 has reached 2@n3 -> start n2',
      [followerOf('n1'), silent('n2')],
    ],
  ])('%s', ([finding, round]) => {
    const { findings } = shardAfter(before, round);
    expect(findings.filter(({ kind }) => kind === 'outdated').map(formatFinding)).toEqual([finding]);
    expect(findings.map(({ level }) => level)).not.toContain('good');
  });
});

test.for<readonly [what: string, round: Round, missing: string | null]>([
  ['a split brain', [{ ...n1, rival: epochOf(2, 'n3') }, n2({}, 7)], null],
  ['a refusal to rejoin', [n1, n2({ keptOut: true }, 7)], null],
  ['a leader without its lease', [{ ...n1, lease: false }, n2()], 'waiting for a majority to follow n1'],
  ['a joining node with all entries', [addingN2, n2()], 'waiting for n2 to catch up'],
])('a shard is ready unless waiting helps: %s', ([, round, missing]) => {
  expect(shardAfter(round).missing).toBe(missing);
});

test('a leader names its rival, and a copy its position', () => {
  const { replicas } = shardAfter([{ ...n1, rival: epochOf(2, 'n3') }, n2({ copy })]);
  expect(replicas).toMatchObject({
    n1: { rival: '2@n3', copy: null },
    n2: { rival: null, copy: { at: '1@n1/9' } },
  });
});

test('only a follower that lacks entries is lagging', () => {
  expect(shardAfter([n1, n2(), followerOf('n3', 8)]).roles['lagging']).toEqual(['n3']);
});

describe('contents', () => {
  const withDigest = (fields: object) => ({ digest: { ...n1.digest, ...fields } });
  const unapplied = { ...withDigest({ value: 43 }), chain: 8 };

  test.for<readonly [contents: string, what: string, follower: SingleLeaderStatus]>([
    ['diverged', 'other rows', n2(withDigest({ value: 43 }))],
    ['diverged', 'another schema', n2(withDigest({ definitions: 1 }))],
    ['diverged', 'other rows, and the chain of a later entry', n2(unapplied, 10)],
    ['behind', 'other rows from another history', n2(unapplied)],
  ])('are %s with %s at the same position', ([contents, , follower]) => {
    const shard = shardAfter([n1, follower]);
    expect(shard.contents).toBe(contents);
    expect(shard.findings.map(formatFinding).some((text) => text.startsWith('bad: diverged'))).toBe(
      contents === 'diverged',
    );
  });

  test('are unknown without nodes', () => {
    expect(shardAfter([]).contents).toBe('unknown');
  });
});

describe('the summary', () => {
  test.for<readonly [summary: string, round: Round]>([
    ['n1 leads epoch 1@n1, alone', [n1]],
    ['n1 leads epoch 1@n1, all followers are up to date', [n1, n2()]],
    ['n1 leads epoch 1@n1, followers keep up with new writes', [n1, n2({}, 10)]],
    ['no leader, alone', [n2()]],
  ])('of one shard: %s', ([summary, round]) => {
    expect(lookAfter(round).summary).toBe(summary);
  });

  test.for([
    [9, 'all followers are up to date'],
    [10, 'followers keep up with new writes'],
  ] as const)('of several shards names their leaders; with entry %i, %s', ([entries, followers]) => {
    const follower = followerOf('n1');
    const nodes = [
      seen('n1', n1, follower, n1, follower),
      seen('n2', n2({}, entries), leaderOf('n2'), n2(), n2()),
    ];
    expect(lookAtNodes(nodes).summary).toBe(`n1 leads shards 0 2, n2 leads shard 1; ${followers}`);
  });
});

test('a setting in which the shards differ is not known', () => {
  const shards = ['1', 'all'].map((sync) => ({ ...n1, settings: { sync, ack: 'applied' } }));
  expect(lookAtNodes([seen('n1', ...shards)]).options).toMatchObject({ sync: null, ack: 'applied' });
});
