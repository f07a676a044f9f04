import { describe, expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import { epochView } from '../../../../src/replication/log/position-view.ts';
import { judgeContainment, type Lineage } from '../../../../src/replication/single-leader/servers/lineage.ts';
import { fc } from '../../../support/property.ts';
import { describeEventDetails } from '../../../../src/model/event-sentences/describe-event.ts';
import { follower, leader, observe, successor, type Probed } from './probes.ts';
import { hasDoubtfulLeader } from '../../../../src/replication/single-leader/servers/observer.ts';

test('a log contains a place exactly if the records before that place are its first records', async () => {
  const forks = fc.array(fc.tuple(fc.nat(), fc.nat(12)), { maxLength: 5 });
  await fc.assert(
    fc.property(forks, fc.tuple(fc.nat(), fc.nat(12)), fc.tuple(fc.nat(), fc.nat(12)), (drawn, a, b) => {
      const logs = [Array.from({ length: 12 }, () => '0')];
      const lineage: Lineage[number][] = [
        { branch: '0', epoch: epochView({ number: 1, disk: 1 }), parent: null },
      ];
      for (const [parent, offset] of drawn) {
        const [branch, from] = [String(logs.length), parent % logs.length];
        logs.push(logs[from]!.map((record, i) => (i < offset ? record : branch)));
        lineage.push({ ...lineage[0]!, branch, parent: { branch: String(from), offset } });
      }
      const [end, place] = [a, b].map(([n, offset]) => ({ branch: String(n % logs.length), offset }));
      const [held, wanted] = [end!, place!].map(({ branch, offset }) =>
        logs[Number(branch)]!.slice(0, offset),
      );
      const contains = wanted!.every((record, i) => held![i] === record);
      expect(judgeContainment(lineage, end!, place!) === 'yes').toBe(contains);
    }),
    { numRuns: 3000 },
  );
});

test.for([
  ['equal', follower],
  ['diverged', { ...follower, digest: 'y' }],
  ['behind', { ...follower, applied: 99, digest: 'y' }],
  ['unknown', { ...follower, digest: null }],
  ['unknown', null],
] as const)('the contents are %s (%#)', ([contents, other]) => {
  expect(observe().look(leader, other).contents).toBe(contents);
});

test('under writes the last comparison stays and grows older, also if it found a divergence', () => {
  const { look } = observe();
  const at = (offset: number, digest: string | null) => ({ received: offset, applied: offset, digest });
  look(leader, { ...follower, ...at(105, 'x') }, { ...follower, digest: 'y' });
  const busy = look({ ...leader, ...at(300, null) }, { ...follower, ...at(200, null) }, 'killed');
  expect(busy.contents).toBe('diverged');
  expect(busy.compared).toEqual({
    n2: { result: 'same', at: 100, ageMs: 110 },
    n3: { result: 'diverged', at: 100, ageMs: 110 },
  });
  const rested = [leader, follower, follower].map((one) => ({ ...one, ...at(400, 'z') }));
  expect(look(...rested)).toMatchObject({
    contents: 'equal',
    compared: { n3: { result: 'same', ageMs: 0 } },
  });
});

test('an old leader with a log of the same length is forked, and its writes are not counted as safe', () => {
  const { look } = observe();
  expect(look(leader, follower).cluster['lost']).toMatchObject({ acknowledged: 0 });
  expect(look(leader, successor)).toMatchObject({
    contents: 'forked',
    writers: ['n2'],
    roles: { 'leader.old': ['n1'] },
    replicas: { n1: { behind: 10 }, n2: { epoch: { text: '2@n2' } } },
    cluster: { lost: { acknowledged: null, complete: false } },
  });
});

test('only a handover keeps the number of lost writes at 0', () => {
  const { observer, look } = observe();
  look(leader, follower);
  expect(look(null, follower).cluster['lost']).toMatchObject({ acknowledged: null, unseen: ['n1'] });
  expect(look(null, successor).cluster['lost']).toMatchObject({ acknowledged: null });
  observer.noteEvent({ tMs: 0, node: 'n2', name: 'promoted', fields: { epoch: '2@n2', handover: true } });
  expect(look(null, successor).cluster['lost']).toMatchObject({ acknowledged: 0 });
});

test.for<readonly [boolean, string, number | null]>([
  [true, 'stopped', 0],
  [true, 'killed stopped', null],
  [true, 'exited stopped', null],
  [true, 'killed started stopped', null],
  [true, 'killed stopped disk-saved wiped disk-restored', null],
  [true, 'stopped:SIGKILL stopped', null],
  [true, 'killed wiped stopped', 0],
  [true, 'disk-saved stopped', 0],
  [true, 'disk-saved stopped disk-restored', null],
  [true, 'stopped disk-saved disk-restored', 0],
  [true, 'killed disk-saved wiped disk-restored stopped', null],
  [true, 'stopped disk-restored', 0],
  [true, 'resumed stopped disk-restored', 0],
  [true, 'disk-saved stopped started', 0],
  // The supervisor has died.
  [true, 'paused', null],
  [false, 'killed stopped', 0],
])('with losesAtKill %s, a follower leads after the events %s', ([losesAtKill, events, lost]) => {
  const before = observe();
  before.look(leader, { ...follower, losesAtKill });
  for (const [name, signal = null] of events.split(' ').map((one) => one.split(':')))
    before.observer.noteEvent({ tMs: 0, node: 'n2', name, fields: { signal } } as SeenEvent);
  expect(before.look(leader, null).cluster['lost']).toMatchObject({ acknowledged: 0 });
  const { observer, look } = observe();
  observer.memory.load(JSON.parse(JSON.stringify(before.observer.memory.dump())));
  const both = [{ ...successor, leads: false, source: 'n2' }, successor];
  look(...both);
  observer.noteEvent({ tMs: 0, node: 'n2', name: 'promoted', fields: { epoch: '2@n2', handover: true } });
  expect(look(...both).cluster['lost']).toMatchObject({ acknowledged: lost });
});

test('a deposed leader is outdated while its successor does not answer', () => {
  const { look } = observe();
  look(leader, successor);
  expect(look(leader, null).findings).toMatchObject([{ level: 'bad', node: 'n1', kind: 'outdated' }]);
  expect(look(null, successor).findings).toMatchObject([{ level: 'good' }]);
});

test.for([
  ['works', {}, {}, []],
  ['is broken at its end', {}, { hearsSource: false }, ['n3 does not hear n2']],
  ['is broken at its start', { hearsSource: false }, {}, ['n2 does not hear n1', 'n3 does not hear n1']],
  ['is a circle', { source: 'n3' }, {}, ['n2 does not hear n1', 'n3 does not hear n1']],
] as const)('a cascade that %s', ([, n2, n3, alarms]) => {
  const { findings } = observe().look(leader, { ...follower, ...n2 }, { ...follower, source: 'n2', ...n3 });
  expect(findings.flatMap(({ node, text }) => (node === null ? [] : [`${node} ${text}`]))).toEqual(alarms);
});

test('an epoch gets the name of its leader, also if followers answer first', () => {
  const { look } = observe();
  const followers = [{ ...follower, source: 'n3' }, follower];
  look(null, ...followers);
  expect(look(leader, ...followers).summary).toContain('n1 leads epoch 1@n1');
});

test.for([
  ['naive', 'without a vote'],
  ['quorum', 'with the votes of a majority'],
  ['sentinel', 'by the choice of the Sentinels'],
  ['outside', 'by a choice outside replab'],
] as const)('after a %s failover with uncounted votes, a node leads %s', ([by, words]) => {
  const fields = { epoch: '2@n2', from: '1@n1', votes: null, by, ms: 5 };
  expect(describeEventDetails({ seq: 1, tMs: 0, node: 'n2', name: 'failover-chosen', fields })).toContain(
    words,
  );
});

test('a split brain from before the first look may lose writes', () => {
  expect(observe().look(successor, leader).cluster['lost']).toMatchObject({ complete: false });
});

test('a safe election keeps all writes, unless the winner has never had them', () => {
  const { look } = observe({ electsSafely: true });
  look({ ...leader, branch: 'a#2' }, { ...follower, branch: 'a#2' });
  expect(look(null, { ...leader, branch: 'a#3' }).cluster['lost']).toMatchObject({ complete: true });
  const empty = { ...leader, branch: 'a#4', received: 1, applied: 1 };
  expect(look(null, null, empty).cluster['lost']).toMatchObject({ complete: false });
});

test.for([
  ['is down during a handover', true, [[{ ...follower, branch: 'b' }, null, successor]]],
  [
    'has caught up',
    true,
    [
      [leader, follower, follower],
      [null, follower, successor],
    ],
  ],
  ['is silent while the leader stays', true, [[leader, null, follower]]],
  ['is silent while the leader is, and no epoch begins', true, [[null, null, follower], [leader]]],
  [
    'has a new branch, but no leader yet',
    true,
    [[null, { ...follower, branch: 'b', hearsSource: false }], [leader]],
  ],
  [
    'hears no leader yet, and then votes',
    false,
    [
      [leader, { ...follower, hearsSource: false }],
      [null, follower, successor],
    ],
  ],
  [
    'follows a winner that is silent',
    false,
    [
      [null, { ...follower, branch: 'b' }],
      [null, null, successor],
    ],
  ],
  [
    'is behind, and then votes',
    false,
    [
      [leader, { ...follower, received: 5, incarnation: 2 }],
      [null, follower, successor],
    ],
  ],
  ['votes', false, [[leader, follower, successor]]],
  ['may vote while it starts', false, [[null, null, successor]]],
] as const)('if a restored node %s, an election is known to be safe: %s', ([, complete, rounds]) => {
  const { observer, look } = observe({ electsSafely: true });
  look(leader, follower, follower);
  observer.noteEvent({ name: 'disk-restored', node: 'n2', fields: {} } as never);
  expect(rounds.map((round) => look(...round)).at(-1)!.cluster['lost']).toMatchObject({ complete });
});

test('under consensus, a new node may lead once it has caught up', () => {
  const { look } = observe({ electsSafely: true });
  look(leader, follower);
  look(leader, follower, { ...follower, received: 1 });
  look(leader, follower, follower);
  expect(look(null, follower, successor).cluster['lost']).toMatchObject({ complete: true });
});

test('without consensus, a restored follower casts no doubt on the log', () => {
  const { observer, look } = observe();
  look(leader, follower, follower);
  observer.noteEvent({ name: 'disk-restored', node: 'n2', fields: {} } as never);
  expect(look(null, follower, successor).cluster['branches']).not.toContainEqual(
    expect.objectContaining({ isRewritten: true }),
  );
});

test('lag in time counts from the round in which the leader was first ahead', () => {
  const { look } = observe();
  const lagging = { ...follower, received: 90, applied: 90 };
  look(lagging, leader);
  expect(look(lagging, { ...leader, received: 120 }).replicas['n1']).toMatchObject({
    lag: { receivedMs: 110 },
  });
});

test('a restored leader that stays silent has not voted', () => {
  const { observer, look } = observe({ electsSafely: true });
  look(leader, follower, follower);
  observer.noteEvent({ name: 'disk-restored', node: 'n1', fields: {} } as never);
  observer.noteEvent({ name: 'started', node: 'n2', fields: {} } as never);
  expect(look(null, follower, successor).cluster['lost']).toMatchObject({ complete: true });
});

describe('offsets no longer prove that a write is kept', () => {
  const wiped = { ...leader, incarnation: 2 };
  const empty = { ...follower, received: 0, applied: 0 };

  test.for<readonly [what: string, isRewritten: boolean, round: readonly Probed[]]>([
    ['the leader goes on from another disk', true, [wiped, follower]],
    ['a successor reuses branches', true, [null, { ...leader, reusesBranches: true }]],
    ['a successor has a doubt', true, [null, { ...successor, doubt: 'it skipped a transaction' }]],
    ['not if the same leader has one', false, [{ ...leader, doubt: 'it skipped a transaction' }, follower]],
    ['not after an ordinary failover', false, [null, successor]],
    ['not if the old leader follows with another disk', false, [{ ...follower, incarnation: 2 }, successor]],
    ['not if a new node leads, without consensus', false, [null, null, { ...empty, leads: true }]],
  ])('if %s', ([, isRewritten, round]) => {
    const { look } = observe();
    look(leader, follower);
    const [first] = look(...round).cluster['branches'] as Lineage;
    expect(first!.isRewritten ?? false).toBe(isRewritten);
  });
});

test.for([
  ['the leader', [{ ...leader, losesAtKill: true }, follower], true],
  ['a follower', [leader, { ...follower, losesAtKill: true }], false],
] as const)(
  'if %s may lose commits at a kill, the next supervisor doubts the leader: %s',
  ([, round, isDoubted]) => {
    const { observer, look } = observe();
    look(...round);
    expect(hasDoubtfulLeader(observer.memory.dump())).toBe(isDoubted);
    observer.noteOrderlyEnd('n1');
    expect(hasDoubtfulLeader(observer.memory.dump())).toBe(false);
  },
);

describe('the supervisor numbers the branches', () => {
  const third = {
    ...successor,
    branch: 'c',
    ancestors: [...successor.ancestors, { branch: 'b', offset: 95 }],
  };
  const followsB = { ...successor, leads: false, hearsSource: true };

  test.for<readonly [what: string, rounds: readonly (readonly Probed[])[], branches: readonly string[]]>([
    [
      'in order, also those that it never saw led',
      [[leader], [null, null, third]],
      ['a 1@n1', 'b 2@- from a', 'c 3@n3 from b'],
    ],
    [
      'by the number of the engine, if it has one',
      [[{ ...successor, epochNumber: 7 }]],
      ['a 1@-', 'b 7@n1 from a'],
    ],
    ['as soon as a follower hears a leader', [[leader], [null, followsB]], ['a 1@n1', 'b 2@- from a']],
    [
      'not for a follower that hears none',
      [[leader], [null, { ...followsB, hearsSource: false }]],
      ['a 1@n1'],
    ],
    ['not for a server without data', [[leader, { ...follower, branch: null }]], ['a 1@n1']],
    [
      'and names each after its first leader',
      [[null, followsB], [null, null, successor], [successor]],
      ['a 1@-', 'b 2@n3 from a'],
    ],
    [
      'and adds a parent that a leader names later',
      [[leader], [null, { ...successor, ancestors: [] }], [null, successor]],
      ['a 1@n1', 'b 2@n2 from a'],
    ],
    [
      'and keeps a parent that a leader forgets',
      [
        [leader, successor],
        [null, { ...successor, ancestors: [] }],
      ],
      ['a 1@n1', 'b 2@n2 from a'],
    ],
    [
      'and takes no parent of a known branch from a follower',
      [[leader], [{ ...leader, branch: 'b' }, followsB]],
      ['a 1@n1', 'b 2@n1'],
    ],
  ])('%s', ([, rounds, branches]) => {
    const { look } = observe();
    const lineage = rounds.map((round) => look(...round)).at(-1)!.cluster['branches'] as Lineage;
    const lines = lineage.map(
      ({ branch, epoch, parent }) => `${branch} ${epoch.text}${parent ? ` from ${parent.branch}` : ''}`,
    );
    expect(lines).toEqual(branches);
  });
});

describe('an epoch that may lack acknowledged writes has a note', () => {
  const handover = { name: 'promoted', fields: { epoch: '2@n2', handover: true } };

  test.for([
    ['after a handover', false, handover, null],
    ['after a promotion', false, { ...handover, fields: { epoch: '2@n2' } }, 'without a handover'],
    [
      'after the handover of another epoch',
      false,
      { ...handover, fields: { epoch: '3@n3', handover: true } },
      'without a handover',
    ],
    ['after another event', false, { ...handover, name: 'promote' }, 'without a handover'],
    ['after a handover to a filtered follower', true, handover, 'at a filtered follower'],
  ] as const)('%s', ([, isFiltered, event, cause]) => {
    const { observer, look } = observe({ isFiltered });
    look(leader, follower);
    look(null, null, { ...successor, leads: false, hearsSource: true });
    look(null, successor);
    observer.noteEvent({ tMs: 0, node: 'n2', ...event } as SeenEvent);
    expect(look(null, successor).notes.map(({ text }) => text)).toEqual(
      cause === null
        ? []
        : [
            `epoch 2@n2 began ${cause} and may lack acknowledged writes; \`replab lost\` looks for them. It lacks at least 10 B that earlier leaders had`,
          ],
    );
  });
});

test('the last leader is the last writer, and its disk is unseen, only while no node leads', () => {
  const { look } = observe();
  expect(look(null, follower)).toMatchObject({ lastWriter: null, cluster: { lost: { unseen: [] } } });
  expect(look(leader, follower)).toMatchObject({ lastWriter: null, cluster: { lost: { unseen: [] } } });
  expect(look(null, follower)).toMatchObject({ lastWriter: 'n1', cluster: { lost: { unseen: ['n1'] } } });
});

test('the facts count failovers, and only quorum failover needs votes', () => {
  const { observer, look } = observe({ options: { failover: 'quorum' } });
  expect(look(leader, follower, follower).facts).toEqual({ epoch: '1@n1' });
  const fields = { from: '1@n1', epoch: '2@n2', by: 'quorum', ms: 20 };
  observer.noteEvent({ tMs: 0, node: 'n2', name: 'failover-chosen', fields });
  expect(look(null, successor, follower)).toMatchObject({
    facts: { failovers: '1' },
    cluster: { votesNeeded: 2 },
  });
  expect(observe().look(leader).cluster['votesNeeded']).toBe(0);
});

test.for<readonly [what: string, isMoving: boolean, round: readonly Probed[]]>([
  ['all have applied the log', false, [leader, follower]],
  ['the log has grown', true, [{ ...leader, received: 101 }]],
  ['a follower has applied less', true, [leader, { ...follower, applied: 99 }]],
  ['a follower does not hear its source', true, [leader, { ...follower, hearsSource: false }]],
  ['a branch has begun', true, [null, successor]],
  ['no node leads', true, [null, follower]],
])('if %s, the next round comes sooner: %s', ([, isMoving, round]) => {
  const { observer, look } = observe();
  look(leader, follower);
  look(...round);
  expect(observer.isMoving()).toBe(isMoving);
});

test.for([
  [70, 310],
  [80, 110],
] as const)(
  'after a failover, a follower at %i has lagged for %i ms: a lost tail does not count',
  ([at, ms]) => {
    const { look } = observe();
    const lagging = { ...follower, received: at, applied: at };
    look({ ...leader, received: 80 }, null, lagging);
    look(leader, null, lagging);
    look(null, successor, lagging);
    expect(look(null, successor, lagging).replicas['n3']).toMatchObject({ lag: { receivedMs: ms } });
  },
);

test('followers that matched only each other are not called equal to a leader that returns', () => {
  const { look } = observe();
  const ahead = { ...leader, received: 150, applied: 150, digest: 'y' };
  look(leader, follower, follower);
  look('killed', follower, follower);
  expect(look(ahead, follower, follower).compared).toMatchObject({ n2: { ageMs: 210 }, n3: { ageMs: 210 } });
});
