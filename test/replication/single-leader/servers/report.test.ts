import { describe, expect, test } from 'vitest';
import { unknownLag } from '../../../../src/replication/single-leader/observer/replica-view.ts';
import { formatFinding } from '../rounds.ts';
import { follower, leader, observe, successor, type Probed, type Setup } from './probes.ts';

type Round = readonly Probed[];

const look = (round: Round, setup: Setup = {}) => observe(setup).look(...round);
const at = (offset: number) => ({ ...follower, received: offset, applied: offset });
const unrelated = { ...follower, branch: 'x', hearsSource: false };
const copying = { ...follower, copy: { bytes: 500, totalBytes: 2000 } };
const deaf = { ...follower, hearsSource: false };
const followsN2 = { ...successor, leads: false, source: 'n2', hearsSource: true };
const [own, other] = ['a', 'b'].map((digit) => digit.repeat(36)) as [string, string];
const withGtids = { ...leader, gtids: { all: `${own}:1-100`, uuid: own } };
const errant = { ...follower, digest: 'y', gtids: { all: `${own}:1-99,${other}:1`, uuid: other } };
const refusing = { options: { rejoin: 'refuse' } };
const unfenced = { options: { fencing: 'off' } };

test('a leader, a follower and a lagging follower', () => {
  const report = look([{ ...follower, source: 'n2' }, leader, { ...at(98), source: 'n2', keys: 0 }], {
    unit: 'entry',
  });
  expect(report).toMatchObject({
    summary: 'n2 leads epoch 1@n2, followers keep up with new writes',
    writes: 100,
    roles: { leader: ['n2'], followers: ['n1', 'n3'], lagging: ['n3'], minority: ['n2'] },
    cluster: { leaders: [{ id: 'n2', newest: true }] },
    replicas: {
      n1: { role: 'follower', leader: 'n2', copy: null, troubles: [], rival: null, keys: 1 },
      n2: { role: 'leader', leader: 'n2', digest: { at: '1@n2/100', value: 'x' } },
      n3: { behind: 2, keys: 0 },
    },
  });
  expect(report.replicas['n1']).not.toHaveProperty('errant');
  expect(report.findings.map(formatFinding)).toEqual([
    'caution: n3 is 2 entries behind',
    'good: n2 leads epoch 1@n2',
  ]);
});

test('what a server cannot tell is null', () => {
  expect(look([leader, { ...deaf, keys: -1, digest: null }])).toMatchObject({
    summary: 'n1 leads epoch 1@n1, all followers are up to date',
    writes: null,
    replicas: { n2: { leader: null, keys: null, digest: null } },
  });
});

test('without a leader, the furthest log is the measure, and no node is lagging', () => {
  expect(look([null, at(90), follower])).toMatchObject({
    summary: expect.stringMatching(/^no leader,/),
    roles: { lagging: [] },
    replicas: { n2: { behind: 10, lag: unknownLag }, n3: { behind: 0, lag: unknownLag } },
  });
});

describe('the lag', () => {
  const none = { entries: 0, bytes: 0, receivedMs: 0, appliedMs: 0, forked: false };
  const since = { receivedMs: 10, appliedMs: 10 };

  test.for<readonly [what: string, unit: string, round: Round, behind: number | null, lag: object]>([
    ['of a follower with everything', 'byte', [leader, follower], 0, none],
    ['in a log of entries', 'entry', [leader, follower], 0, none],
    ['in bytes', 'byte', [leader, at(90)], 10, { ...none, ...since, entries: null, bytes: 10 }],
    ['in entries', 'entry', [leader, at(90)], 10, { ...none, ...since, entries: 10, bytes: null }],
    ['of applying', 'byte', [leader, { ...follower, applied: 95 }], 5, { ...none, appliedMs: 10 }],
    ['of the leader itself', 'byte', [follower, { ...leader, applied: 95 }], 0, none],
    ['of a follower that answered later', 'byte', [leader, at(105)], 0, none],
    ['of a server without data', 'byte', [leader, { ...follower, branch: null }], null, unknownLag],
    ['behind a leader without data', 'byte', [{ ...leader, branch: null }, follower], null, unknownLag],
    ['of an unrelated log', 'byte', [leader, unrelated], null, unknownLag],
    [
      'behind an errant transaction',
      'entry',
      [withGtids, errant],
      1,
      { ...since, entries: 1, bytes: null, forked: true },
    ],
    [
      'of applying, behind an errant transaction',
      'entry',
      [withGtids, { ...errant, applied: 97 }],
      4,
      { ...since, entries: 1, bytes: null, forked: true },
    ],
  ])('%s', ([, unit, round, behind, lag]) => {
    expect(look(round, { unit }).replicas['n2']).toMatchObject({ behind, lag });
  });
});

test.for<readonly [contents: string, difference: string, round: Round]>([
  ['equal', '', [leader, at(105)]],
  ['unknown', '', []],
  ['unknown', 'n2 differs from n1 at 1@n1/100', [leader, { ...at(105), digest: 'y' }]],
  ['unknown', 'n2 has yet to check its data', [leader, { ...follower, digest: null }]],
  ['unknown', 'n1 has yet to check its data', [{ ...leader, digest: null }, follower]],
  ['behind', 'n2 is at 1@n1/90, n1 at 1@n1/100', [leader, at(90)]],
  ['behind', 'n2 is at 1@n2/100, n1 at 1@n2/90', [at(90), leader]],
  ['forked', 'n2 is at 1@-/100, n1 at 2@n1/90', [{ ...successor, received: 90, applied: 90 }, follower]],
  ['forked', 'n2 is at 1@n1/100, n1 at 1@n1/100', [withGtids, errant]],
])('the contents are %s, with the difference "%s"', ([contents, difference, round]) => {
  expect(look(round)).toMatchObject({ contents, difference });
});

test('equal positions with other digests are reported as diverged', () => {
  expect(look([leader, { ...follower, digest: 'y' }]).findings.map(formatFinding)).toContain(
    'bad: diverged on n2 -> diff',
  );
});

describe('a server has one finding, and its troubles in single words', () => {
  const halted = { ...follower, stopped: 'halted' };
  const staysOut = 'n2 stays out with writes that the leader lacks (rejoin is refuse)';
  const stuck = { ...deaf, source: null, logGoneAt: 'n1' };
  const gone = 'n2 needs a part of the log that the leader has removed';
  const inactiveSlots = ['cdc', 'old'].map((name) => ({ name, bytes: 3e7 }));

  test.for<readonly [finding: string | null, round: Round, setup?: Setup, ...troubles: string[]]>([
    ['n2 halted -> kill n2 --wipe', [leader, halted]],
    ['n2 halted -> skip n2', [leader, { ...halted, needsSkip: true }]],
    ['n2 halted', [leader, { ...halted, needsSkip: false }]],
    [`${staysOut} -> set rejoin=discard`, [successor, follower], refusing, 'kept-out', 'forked'],
    [null, [leader, follower], refusing],
    [gone, [leader, stuck]],
    [
      `${gone}, and stays out (rejoin is refuse) -> set rejoin=discard`,
      [leader, stuck],
      refusing,
      'kept-out',
    ],
    ['n2 does not hear n1', [leader, { ...stuck, logGoneAt: 'n3' }], refusing],
    [
      'n2 keeps 30.0 MB of WAL for the inactive slot cdc and 1 other',
      [leader, { ...follower, inactiveSlots }],
    ],
    [
      'n2 needs a part of the log that n1 has removed: its slot is invalidated',
      [{ ...leader, lostReaders: ['n2'] }, follower],
    ],
    ['n2 has entries that the leader lacks', [successor, follower], {}, 'forked'],
    [`n2 has entries that the leader lacks: ${other}:1`, [withGtids, errant], {}, 'forked'],
    ['n2 copies a snapshot from n1 (25% of about 2.0 KB)', [leader, copying], {}, 'copying'],
    ['n2 acknowledges without its followers', [null, { ...leader, degraded: true }], {}, 'degraded'],
    ['n2 is 1.5 KB behind', [{ ...leader, received: 1600, applied: 1600 }, follower]],
    ['n2 does not hear n1', [leader, { ...deaf, source: null }]],
    ['n2 does not hear n1', [leader, { ...follower, source: 'n3' }, null]],
    [null, [null, deaf]],
    [null, [leader, { ...follower, source: null }]],
    [null, [leader, { ...follower, source: 'n3' }, { ...follower, source: null }]],
    [
      'n2 follows a server that replab cannot identify',
      [leader, { ...follower, branch: null, source: null }],
    ],
  ])('%s (%#)', ([finding, round, setup, ...troubles]) => {
    const { findings, replicas } = look(round, setup);
    expect(findings.filter(({ node }) => node !== null).map(formatFinding)).toEqual(
      finding === null ? [] : [`caution: ${finding}`],
    );
    expect(replicas['n2']!.troubles).toEqual(troubles);
  });

  test('a follower of an old leader does not hear the new one', () => {
    const { findings } = look([
      { ...leader, received: 90 },
      successor,
      { ...followsN2, source: 'n1', hearsSource: false },
    ]);
    expect(findings.map(formatFinding)).toContain('caution: n3 does not hear n2');
  });
});

describe('without a leader', () => {
  const refused = 'writes are refused';
  const waiting = `${refused}; the followers wait for a failover -> wait leader`;

  test.for<readonly [failover: string | null, round: Round, finding: string]>([
    [null, ['killed', 'stopped', follower], `${refused} -> start n1,n2`],
    ['manual', ['killed', at(90), follower], `${refused} -> promote n3`],
    ['manual', ['paused', copying], refused],
    ['naive', ['killed', 'killed', follower], waiting],
    ['quorum', ['killed', follower, follower], waiting],
    [
      'quorum',
      ['killed', 'paused', follower],
      `${refused}; a failover needs 2 nodes, and 1 of 3 answer -> start n1`,
    ],
  ])('under failover %s, row %#', ([failover, round, finding]) => {
    const { findings } = look(round, { options: failover === null ? {} : { failover } });
    expect(findings.filter(({ node }) => node === null).map(formatFinding)).toEqual([
      `bad: no leader: ${finding}`,
    ]);
  });
});

describe('several leaders', () => {
  const third = { ...successor, branch: 'c' };

  test.for<readonly [finding: string, round: Round, setup?: Setup]>([
    ['2 leaders: n1 (1@n1) has not stepped down for n2 (2@n2)', [leader, successor]],
    ['3 leaders: n2 (2@n2), n1 (1@n1) have not stepped down for n3 (3@n3)', [leader, successor, third]],
    [
      '2 leaders: n2 (2@n2) has not stepped down for n1 (1@n1)',
      [leader, successor],
      { readChosenLeader: () => 'n1' },
    ],
    [
      '2 leaders: n1 (1@n1) and n2 (2@n2), a split brain with fencing off -> set fencing=on',
      [leader, successor],
      unfenced,
    ],
  ])('%s', ([finding, round, setup]) => {
    expect(formatFinding(look(round, setup).findings[0]!)).toBe(`bad: ${finding}`);
  });

  test.for([
    ['on', null],
    ['off', '2@n2'],
  ] as const)('with fencing %s, the rival of the old one is %s', ([fencing, rival]) => {
    expect(look([leader, successor, followsN2], { options: { fencing } })).toMatchObject({
      cluster: {
        leaders: [
          { id: 'n2', newest: true },
          { id: 'n1', newest: false },
        ],
      },
      replicas: { n1: { rival }, n2: { rival: null }, n3: { rival: null } },
    });
  });
});

describe('n1 is outdated', () => {
  const restarted = { ...leader, branch: 'x' };
  const stray = { ...follower, branch: 'x', source: null };
  const replaced = 'bad: n1 still leads, but n2 has replaced it -> start n2';
  const old = 'bad: n1 leads the old epoch 1@n1, but n2 has reached 2@n2 -> start n2';

  test.for<readonly [what: string, chosen: string | null, n2: Probed, round: Round, ...findings: string[]]>([
    ['after a successor', 'n2', successor, [leader, 'killed'], old],
    ['not if the supervisor has chosen it', 'n1', successor, [leader, 'killed']],
    ['not after a restarted master with an unrelated log', null, restarted, [leader, 'killed']],
    ['unless the supervisor has chosen that one', 'n2', restarted, [leader, 'killed'], old],
    [
      'after a follower of a later leader, although its log is unrelated',
      null,
      { ...follower, branch: 'x', source: 'n3' },
      [leader, 'killed'],
      old.replace('2@n2', '2@-'),
    ],
    ['not after a follower of an outside server', null, stray, [leader, stray]],
    ['nor while that one waits for a copy from n1', null, stray, [leader, { ...unrelated, source: 'n1' }]],
    ['after a killed successor that never answered as one', 'n2', follower, [leader, 'killed'], replaced],
    ['after a stopped one', 'n2', follower, [leader, 'stopped'], replaced],
    ['not while that one runs', 'n2', follower, [leader, null]],
    ['not as a follower', 'n2', follower, [follower, 'killed']],
  ])('%s', ([, chosen, n2, round, ...expected]) => {
    const rounds = observe({ readChosenLeader: () => chosen });
    rounds.look(leader, n2);
    const { findings } = rounds.look(...round);
    expect(findings.filter(({ kind }) => kind === 'outdated').map(formatFinding)).toEqual(expected);
  });
});

test.for<readonly [what: string, missing: string | null, round: Round, setup?: Setup]>([
  ['all have everything', null, [leader, follower]],
  ['a node is silent', 'waiting for an answer of n2', [leader, null]],
  ['none leads', 'waiting for a leader', [follower]],
  ['followers lag or hear nothing', 'waiting for n2, n3 to catch up', [leader, at(90), deaf]],
  ['a follower has halted', null, [leader, { ...at(90), stopped: 'halted' }]],
  ['a split brain lasts', null, [leader, successor], unfenced],
  ['a node is kept out', null, [successor, follower], refusing],
])('a cluster is ready unless waiting helps: %s', ([, missing, round, setup]) => {
  expect(look(round, setup).missing).toBe(missing);
});
