import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../../src/replication/node-id.ts';
import type { PromotionPlan } from '../../../../src/replication/single-leader/operator/promotion-plan.ts';
import { promotionSteps } from '../../../../src/replication/single-leader/operator/promotion-steps.ts';
import { epochOf, followerOf, leaderOf, membersOf, takenOver } from '../statuses.ts';
import { endsAt, handover, isolate, n1, n2, n3, play, underQuorum, type Scene } from './scene.ts';

type Row = readonly [rule: string, scene: Scene & Partial<PromotionPlan>, outcome: object];

/** Promotes n2, unless the scene names another node. */
function promote(scene: Row[1]) {
  return play((plan) => promotionSteps({ ...plan, node: 'n2', force: false, ...scene }), scene);
}

function repeat(times: number, ...commands: readonly string[]): readonly string[] {
  return Array.from({ length: times }, () => commands).flat();
}

const empty = (id: string, over = {}) => followerOf(id, 0, over);

describe('a promotion changes nothing', () => {
  const joining = followerOf('n2', 9, membersOf(['n1', 'n2', 'n3'], ['n2']));

  test.for<Row>([
    ['if the node does not answer', { nodes: [n1, n3] }, { type: 'silent' }],
    ['if it leads', { nodes: [n1, n2], node: 'n1' }, { type: 'led-already', epoch: n1.epoch }],
    ['if it leads, also with force', { nodes: [n1], node: 'n1', force: true }, { type: 'led-already' }],
    ['if it leads without a majority', { nodes: underQuorum(n1), node: 'n1' }, { type: 'led-already' }],
    [
      'if too few voters answer',
      { nodes: underQuorum(n2) },
      { type: 'no-majority', voters: ['n2'], needed: 2 },
    ],
    [
      'if the node is cut off from the voters',
      { nodes: underQuorum(n1, n2, n3), reaches: isolate('n2') },
      { type: 'no-majority', voters: ['n2'] },
    ],
    [
      'if only empty nodes answer',
      { nodes: [empty('n2'), empty('n3')] },
      { type: 'no-data', absent: ['n1'] },
    ],
    [
      'if its disk does not vote',
      { nodes: underQuorum(n1, { ...n2, disk: diskOf('n2', 2) }, n3) },
      { type: 'no-majority', voters: [] },
    ],
    ['if only a joining node answers', { nodes: [joining] }, { type: 'no-data', absent: ['n1', 'n3'] }],
    [
      'if it needs a handover, and none leads',
      { nodes: [n2, n3], needsHandover: true },
      { type: 'no-leader' },
    ],
    [
      'if no node leads, and another has more entries',
      { nodes: [n2, followerOf('n3', 10)] },
      { type: 'behind', ahead: { id: 'n3' }, own: { id: 'n2' } },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(promote(scene)).toMatchObject({ ...outcome, commands: [], ms: 0 });
  });

  test('an absent node is not awaited if an answering node does not know it as a member', () => {
    const nodes = [empty('n2'), empty('n3', membersOf(['n2', 'n3']))];
    expect(promote({ nodes })).toMatchObject({ type: 'promoted', commands: ['n2: promote 1@n2'] });
  });
});

describe('a forced promotion asks no node, and makes the answering disks the voters', () => {
  test.for<Row>([
    ['a lagging follower', { nodes: [n1, followerOf('n2', 5), n3] }, ['n2: promote 2@n2, voters n1,n2,n3']],
    ['a leader without a majority', { nodes: underQuorum(n1), node: 'n1' }, ['n1: promote 2@n1, voters n1']],
  ])('%s', ([, scene, commands]) => {
    expect(promote({ ...scene, force: true })).toMatchObject({ type: 'promoted', from: null, commands });
  });
});

describe('the first leader', () => {
  const settings = { failover: 'quorum' };
  const fresh = (id: string) => empty(id, { settings, membership: { ...n1.membership, voters: [] } });
  const two = [fresh('n1'), fresh('n2')];
  const commands = ['n2: promote 1@n2, voters n1,n2,n3, settings'];

  test.for<Row>([
    ['gets the settings and all disks as voters', { nodes: [...two, fresh('n3')] }, { commands, ms: 0 }],
    [
      'waits for a slow node',
      { nodes: two, before: { 'poll 3': { n3: fresh('n3') } } },
      { commands, ms: 100 },
    ],
    ['gives up after 40 polls', { nodes: two }, { type: 'no-majority', voters: [], commands: [], ms: 1950 }],
    [
      'needs no other node without quorum',
      { nodes: [empty('n2')] },
      { commands: ['n2: promote 1@n2, settings'] },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(promote({ ...scene, settings })).toMatchObject(outcome);
  });
});

describe('while no leader answers', () => {
  const [promise, lead] = ['n3: promise 2@n2', 'n2: promote 2@n2'];
  const later = takenOver('n3', 9);

  test.for<Row>([
    [
      'the other followers promise the new epoch first',
      { nodes: [n2, n3] },
      { type: 'promoted', epoch: epochOf(2, 'n2'), from: null, commands: [promise, lead], ms: 0 },
    ],
    ['a majority is enough under quorum', { nodes: underQuorum(n2, n3) }, { commands: [promise, lead] }],
    [
      'the answer of the node settles it',
      { nodes: [n2], before: { 'poll 2': { n2: null } } },
      { type: 'promoted' },
    ],
    ['a single node leads at once', { nodes: [n2] }, { commands: [lead] }],
    [
      'a follower that gets an entry before its promise stops the promotion',
      { nodes: [n2, n3], before: { [promise]: { n3: endsAt(10) } } },
      { type: 'behind', ahead: { id: 'n3' }, commands: [promise] },
    ],
    [
      'a node that dies meanwhile is reported as silent',
      { nodes: [n2, n3], before: { [promise]: { n2: null } } },
      { type: 'silent', commands: [promise] },
    ],
    [
      'a follower that cannot promise is asked five times, under one epoch',
      { nodes: [n2, n3], refused: [promise] },
      { type: 'promoted', commands: [...repeat(5, promise), lead], ms: 200 },
    ],
    [
      'a vote for a higher epoch makes the next try draw a new one',
      { nodes: [n2, n3], refused: [promise], before: { [promise]: { n3: { voted: epochOf(5, 'n3') } } } },
      { commands: [promise, 'n3: promise 6@n2', 'n2: promote 6@n2'] },
    ],
    [
      'a leader that answers again hands over',
      { nodes: [n2, n3], before: { [promise]: { n1 } } },
      { from: 'n1', commands: [promise, ...handover] },
    ],
    [
      'a leader that a later epoch has replaced neither hands over nor promises',
      { nodes: [n1, followerOf('n2', later), followerOf('n3', later)] },
      { from: null, commands: ['n3: promise 3@n2', 'n2: promote 3@n2'] },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(promote(scene)).toMatchObject(outcome);
  });
});

describe('before a handover, the node catches up while the leader takes writes', () => {
  const lagging = followerOf('n2', 7);
  const nodes = [n1, lagging, n3];
  const suspecting = [leaderOf('n1', 9, { suspects: ['n2'] }), lagging, n3];
  const gap = { leader: 'n1', has: { index: 7 }, leaderHas: { index: 9 } };

  test('the operator hears how many entries are missing', () => {
    const missing: number[] = [];
    const before = { 'poll 2': { n2: endsAt(8) }, 'poll 3': { n2: endsAt(9) } };
    const outcome = promote({ nodes, before, onWaiting: (_, entries) => void missing.push(entries) });
    expect(outcome).toMatchObject({ type: 'promoted', commands: handover, ms: 100 });
    expect(missing).toEqual([2, 1]);
  });

  test.for<Row>([
    ['3 s without progress end it', { nodes }, { type: 'not-reached', ...gap, ms: 3050 }],
    ['progress restarts that time', { nodes, before: { 'poll 21': { n2: endsAt(8) } } }, { ms: 4050 }],
    ['suspicion alone does not end it', { nodes: suspecting, reaches: () => true }, { ms: 3050 }],
    ['a cut ends it at once', { nodes, reaches: isolate('n2') }, { type: 'not-reached', ms: 0 }],
    ['the node dies', { nodes, before: { 'poll 2': { n2: null } } }, { type: 'silent' }],
    ['the leader dies', { nodes, before: { 'poll 2': { n1: null } } }, { type: 'leader-lost', ...gap }],
    ['the operator cancels', { nodes, isCancelled: () => true }, { type: 'cancelled', ms: 0 }],
  ])('%s', ([, scene, outcome]) => {
    expect(promote(scene)).toMatchObject({ ...outcome, commands: [] });
  });

  test.for([
    [1024, 2 ** 20, 50],
    [1025, 2 ** 20, 100],
    [1024, 2 ** 20 + 1, 100],
  ] as const)(
    'with a lag of %i entries and %i bytes, writes are held after %i ms',
    ([entries, bytes, ms]) => {
      const grown = { ...endsAt(9 + entries), logBytes: n2.logBytes + bytes };
      const before = { 'poll 2': { n1: grown, n2: endsAt(9) }, 'poll 3': { n2: grown } };
      expect(promote({ nodes, before })).toMatchObject({ commands: handover, ms });
    },
  );
});

describe('in a handover', () => {
  const nodes = [n1, n2, n3];
  const [hold, promise, lead] = handover as [string, string, string];
  const release = 'n1: release writes';
  const lastWrite = { [hold]: { n1: endsAt(10) } };

  test.for<Row>([
    [
      'the leader holds writes, steps down, and the node leads',
      { nodes, needsHandover: true },
      { type: 'promoted', epoch: epochOf(2, 'n2'), from: 'n1', commands: handover, ms: 0 },
    ],
    [
      'the leader steps down only when the node has its last write',
      { nodes, before: { ...lastWrite, 'poll 4': { n2: endsAt(10) } } },
      { commands: handover, ms: 4 },
    ],
    [
      'the leader goes on if the node lacks that write for a second',
      { nodes, before: lastWrite },
      {
        type: 'not-reached',
        has: { index: 9 },
        leaderHas: { index: 10 },
        commands: [hold, release],
        ms: 1002,
      },
    ],
    [
      'pending writes get half a second for their acknowledgements',
      { nodes: [{ ...n1, pending: 1 }, n2, n3] },
      { commands: handover, ms: 502 },
    ],
    [
      'a leader that dies with a write that the node lacks ends the promotion',
      { nodes, before: { ...lastWrite, 'poll 2': { n1: null } } },
      { type: 'leader-lost', commands: [hold, release] },
    ],
    [
      'a leader that dies after the node has everything is replaced without a handover',
      { nodes, before: { 'poll 2': { n1: null } } },
      { from: null, commands: [hold, promise, release, 'n3: promise 2@n2', lead], ms: 50 },
    ],
    [
      'the leader goes on if the node dies',
      { nodes, before: { [hold]: { n2: null } } },
      { type: 'silent', commands: [hold, release] },
    ],
    [
      'the leader goes on if the operator cancels',
      { nodes, before: lastWrite, isCancelled: () => true },
      { type: 'cancelled', commands: [hold, release] },
    ],
    [
      'a leader that does not hold writes is asked five times',
      { nodes, refused: [hold] },
      { type: 'not-reached', commands: repeat(5, hold) },
    ],
    [
      'a leader that does not step down releases the writes after each try',
      { nodes, refused: [promise] },
      { type: 'not-reached', commands: repeat(5, hold, promise, release) },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(promote(scene)).toMatchObject(outcome);
  });
});

describe('if the node does not take over', () => {
  const lead = 'n2: promote 2@n2';
  const restored = [...handover, 'n1: promote 3@n1'];
  const wins = (node: string) => ({
    [lead]: { [node]: { role: 'leader', epoch: epochOf(3, node) } as const },
  });

  test.for<readonly [string, Partial<Scene>, object]>([
    [
      'the old leader leads under a new epoch',
      {},
      { leader: 'n1', outcome: { type: 'refused' }, commands: restored },
    ],
    [
      'also if the node died',
      { before: { [lead]: { n2: null } } },
      { leader: 'n1', outcome: null, commands: restored },
    ],
    ['unless it refuses', { refused: [lead, 'n1: promote'] }, { leader: null, commands: restored }],
    ['unless it died', { before: { [lead]: { n1: null } } }, { leader: null }],
    ['unless it lacks entries', { before: { [lead]: { n3: endsAt(10) } } }, { leader: null }],
    ['unless another node has won an election', { before: wins('n3') }, { leader: 'n3' }],
    [
      'its own win of an election counts',
      { before: wins('n2') },
      { type: 'promoted', epoch: epochOf(3, 'n2') },
    ],
    ['without a handover, no node is restored', { nodes: [n2] }, { leader: null, commands: [lead] }],
  ])('%s', ([, scene, outcome]) => {
    expect(promote({ nodes: [n1, n2, n3], refused: [lead], ...scene })).toMatchObject({
      type: 'not-taken',
      commands: handover,
      ...outcome,
    });
  });
});
