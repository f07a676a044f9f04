import { expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { epochView } from '../../../../src/replication/log/position-view.ts';
import { judgeContainment, type Lineage } from '../../../../src/replication/single-leader/servers/lineage.ts';
import { ServerObserver } from '../../../../src/replication/single-leader/servers/observer.ts';
import type { ServerStatus } from '../../../../src/replication/single-leader/servers/status.ts';
import { fc } from '../../../support/property.ts';
import { describeEventDetails } from '../../../../src/model/event-sentences/describe-event.ts';

test('a log contains a place exactly if the records before that place are its first records', () => {
  const forks = fc.array(fc.tuple(fc.nat(), fc.nat(12)), { maxLength: 5 });
  fc.assert(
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

const follower: ServerStatus = {
  leads: false,
  branch: 'a',
  ancestors: [],
  epochNumber: null,
  received: 100,
  applied: 100,
  source: 'n1',
  hearsSource: true,
  copy: null,
  degraded: false,
  digest: 'x',
  keys: 1,
  suspects: [],
  stopped: null,
  pending: 0,
};
const leader: ServerStatus = { ...follower, leads: true, source: null, hearsSource: false };
const successor: ServerStatus = { ...leader, branch: 'b', ancestors: [{ branch: 'a', offset: 90 }] };

function observe(electsSafely = false) {
  const observer = new ServerObserver(
    { shards: 1, options: {}, replaced: [] },
    { unit: 'byte', electsSafely },
  );
  const look = (...statuses: readonly (ServerStatus | null)[]) => {
    const nodes = statuses.map((status, i) => ({
      id: `n${i + 1}`,
      disk: diskOf(`n${i + 1}`),
      state: 'running' as const,
      replicas: status && [status],
      isAudited: true,
    }));
    observer.note(
      nodes.flatMap(({ replicas, ...node }) => (replicas ? [{ ...node, replicas, atMs: [0] }] : [])),
    );
    const { cluster, shards } = observer.report(nodes, 10);
    return { cluster, ...shards[0]! };
  };
  return { observer, look };
}

test.for([
  ['equal', follower],
  ['diverged', { ...follower, digest: 'y' }],
  ['behind', { ...follower, applied: 99, digest: 'y' }],
  ['unknown', { ...follower, digest: null }],
  ['unknown', null],
] as const)('the contents are %s', ([contents, other]) => {
  expect(observe().look(leader, other).contents).toBe(contents);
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
  [true, 'stopped:SIGKILL stopped', null],
  [true, 'killed wiped stopped', 0],
  [true, 'disk-saved stopped', 0],
  [true, 'disk-saved stopped disk-restored', null],
  [true, 'stopped disk-saved disk-restored', 0],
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
  const { look } = observe(true);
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
  ['votes', false, [[leader, follower, successor]]],
  ['may vote while it starts', false, [[null, null, successor]]],
] as const)('if a restored node %s, an election is known to be safe: %s', ([, complete, rounds]) => {
  const { observer, look } = observe(true);
  look(leader, follower, follower);
  observer.noteEvent({ name: 'disk-restored', node: 'n2', fields: {} } as never);
  expect(rounds.map((round) => look(...round)).at(-1)!.cluster['lost']).toMatchObject({ complete });
});
