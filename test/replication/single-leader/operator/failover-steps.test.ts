import { describe, expect, test } from 'vitest';
import {
  failoverSteps,
  switchoverSteps,
  type ReplacementPlan,
} from '../../../../src/replication/single-leader/operator/failover-steps.ts';
import { epochOf, followerOf, leaderOf, membersOf, takenOver } from '../statuses.ts';
import { endsAt, handover, isolate, n1, n2, n3, play, underQuorum, type Scene } from './scene.ts';

type Row = readonly [rule: string, scene: Scene & Partial<ReplacementPlan>, outcome: object];

function failOver(scene: Row[1]) {
  return play((plan) => failoverSteps({ ...plan, node: null, ...scene }), scene);
}

const nodes = [n1, n2, n3];
const lagging = followerOf('n2', 7);
const toN2 = ['n3: promise 2@n2', 'n2: promote 2@n2'] as const;
const toN3 = ['n2: promise 2@n3', 'n3: promote 2@n3'];

describe('a switchover', () => {
  const cutFromLeader = (a: string, b: string) => [a, b].toSorted().join() !== 'n1,n2';
  const handoverToN3 = ['n1: hold writes', 'n1: promise 2@n3', 'n3: promote 2@n3'];

  test.for<Row>([
    ['needs a leader', { nodes: [] }, { type: 'no-leader' }],
    ['needs a follower', { nodes: [n1] }, { type: 'no-follower' }],
    ['goes to the first of equal followers', { nodes }, { from: 'n1', commands: handover }],
    ['goes to the longest log', { nodes: [n1, lagging, n3] }, { commands: handoverToN3 }],
    ['goes to the named node', { nodes, node: 'n3' }, { commands: handoverToN3 }],
    [
      'prefers a follower that the leader reaches to a longer log',
      {
        nodes: [n1, n2, followerOf('n3', 8)],
        reaches: cutFromLeader,
        before: { 'poll 2': { n3: endsAt(9) } },
      },
      { commands: handoverToN3 },
    ],
    [
      'is refused if the leader reaches no follower',
      { nodes, reaches: isolate('n1') },
      { type: 'not-reached', isCutOff: true, commands: [] },
    ],
    [
      'ends if the leader dies',
      { nodes, before: { 'poll 2': { n1: null } } },
      { type: 'no-leader', commands: [] },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(play((plan) => switchoverSteps({ ...plan, node: null, ...scene }), scene)).toMatchObject(outcome);
  });
});

describe('a failover changes nothing', () => {
  const joining = followerOf('n2', 9, membersOf(['n1', 'n2', 'n3'], ['n2']));

  test.for<Row>([
    ['if the named node leads', { nodes, node: 'n1' }, { type: 'led-already', epoch: n1.epoch }],
    ['if the named node is silent', { nodes: [n1, n3], node: 'n2' }, { type: 'silent' }],
    ['if the chosen node dies', { nodes, before: { 'poll 2': { n2: null } } }, { type: 'silent' }],
    ['if only a joining node answers', { nodes: [joining] }, { type: 'no-data', absent: ['n1', 'n3'] }],
    ['if the follower has halted', { nodes: [n1, { ...n2, stopped: 'halted' }] }, { type: 'no-follower' }],
    ['if the follower is kept out', { nodes: [n1, { ...n2, keptOut: true }] }, { type: 'no-follower' }],
    [
      'if the named node lags behind another follower for a second',
      { nodes: [n1, lagging, n3], node: 'n2' },
      { type: 'behind', ahead: { id: 'n3' }, ms: 1020 },
    ],
    [
      'if no follower reaches a majority',
      { nodes: underQuorum(...nodes), reaches: () => false },
      { type: 'no-majority', voters: ['n2'] },
    ],
    [
      'if the majority needs the node that is to be killed',
      { nodes: underQuorum(n1, n2), killsOld: true },
      { type: 'no-majority', voters: ['n2'] },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(failOver(scene)).toMatchObject({ ...outcome, commands: [] });
  });
});

describe('a failover chooses', () => {
  const steppedDown = [followerOf('n1'), n2, n3];
  const toN1 = ['n2,n3: promise 2@n1', 'n1: promote 2@n1'];
  const later = takenOver('n3', 9);

  test.for<Row>([
    ['the first of equal followers, and does not ask the leader', { nodes }, toN2],
    ['the longest log', { nodes: [n1, lagging, n3] }, toN3],
    ['the named node', { nodes, node: 'n3' }, toN3],
    [
      'a named node that keeps up',
      { nodes: [n1, lagging, n3], node: 'n2', before: { 'poll 3': { n2: endsAt(9) } } },
      toN2,
    ],
    ['the only follower', { nodes: [n1, n2] }, ['n2: promote 2@n2']],
    ['the best connected of equal logs', { nodes, reaches: isolate('n2') }, toN3],
    ['a longer log before a better connection', { nodes: [n1, lagging, n3], reaches: isolate('n3') }, toN3],
    [
      'a follower with a majority before a longer log',
      { nodes: underQuorum(followerOf('n1', 7), lagging, n3), reaches: isolate('n3') },
      toN1,
    ],
    ['a leader that has stepped down like any follower', { nodes: steppedDown }, toN1],
    ['another node after it has killed the leader', { nodes, killsOld: true }, ['n1: kill', ...toN2]],
    [
      'another node after it has killed the last leader',
      { nodes: steppedDown, killsOld: true },
      ['n1: kill', ...toN2],
    ],
    [
      'the last leader if it is named, and kills none',
      { nodes: steppedDown, killsOld: true, node: 'n1' },
      toN1,
    ],
    [
      'without a leader that steps down meanwhile',
      { nodes, before: { 'poll 2': { n1: { role: 'follower' } } } },
      toN2,
    ],
    [
      'no node that still leads an earlier epoch',
      { nodes: [leaderOf('n1', 9), followerOf('n2', 9), leaderOf('n3', later)] },
      ['n2: promote 3@n2'],
    ],
  ])('%s', ([, scene, commands]) => {
    expect(failOver(scene)).toMatchObject({ type: 'promoted', from: null, commands });
  });
});

describe('in a failover', () => {
  const [promise, lead] = toN2;
  const overtaken = [promise, 'n2: promise 3@n3', 'n3: promote 3@n3'] as const;
  const overtakes = { [promise]: { n3: endsAt(10) } };

  test.for<Row>([
    ['the leader hands over if its vote is needed', { nodes: underQuorum(n1, n2) }, { commands: handover }],
    [
      'the leader hands over if only it has data',
      { nodes: [n1, followerOf('n2', 0)], before: { 'poll 3': { n2: endsAt(9) } } },
      { commands: handover },
    ],
    [
      'a follower that is ahead after its promise leads instead',
      { nodes, before: overtakes },
      { commands: overtaken },
    ],
    [
      'that follower hands over to the named node',
      { nodes, node: 'n2', before: { ...overtakes, [overtaken[2]]: { n2: endsAt(10) } } },
      { from: 'n3', commands: [...overtaken, 'n3: hold writes', 'n3: promise 4@n2', 'n2: promote 4@n2'] },
    ],
    [
      'the winner of an election in between hands over',
      {
        nodes,
        refused: [promise],
        before: { [promise]: { n3: { role: 'leader', epoch: epochOf(5, 'n3') } } },
      },
      { from: 'n3', commands: [promise, 'n3: hold writes', 'n3: promise 6@n2', 'n2: promote 6@n2'] },
    ],
    [
      'a follower that cannot promise is asked five times',
      { nodes, refused: ['n3: promise'] },
      { commands: [...[2, 3, 4, 5, 6].map((epoch) => `n3: promise ${epoch}@n2`), 'n2: promote 6@n2'] },
    ],
    [
      'a node that dies after the promises is reported as silent',
      { nodes, before: { [promise]: { n2: null } } },
      { type: 'silent', commands: [promise] },
    ],
    [
      'a refusal of the node is reported',
      { nodes, node: 'n2', refused: [lead] },
      { type: 'not-taken', commands: toN2 },
    ],
  ])('%s', ([, scene, outcome]) => {
    expect(failOver(scene)).toMatchObject({ type: 'promoted', ...outcome });
  });

  test('followers that overtake each other five times end it', () => {
    const before = Object.fromEntries(
      ['n3', 'n2', 'n3', 'n2', 'n3'].map((id, i) => [`poll ${i + 3}`, { [id]: endsAt(10 + i) }]),
    );
    expect(failOver({ nodes, before })).toMatchObject({
      type: 'behind',
      ahead: { id: 'n3' },
      own: { id: 'n2' },
    });
  });
});
