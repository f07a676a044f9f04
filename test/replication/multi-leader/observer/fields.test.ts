import { expect, test } from 'vitest';
import { multiLeaderFields } from '../../../../src/replication/multi-leader/observer/fields.ts';

const { page, picture, replica, briefOptions } = multiLeaderFields;

test.for([
  ['behind', 0, '-'],
  ['behind', 2, { text: '2', paint: 'caution' }],
  ['sendsTo', [], '-'],
  ['sendsTo', ['eu', 'us'], 'eu us'],
  ['have', {}, '-'],
  ['have', { '1@n1': 2, '1@n3': 1 }, '1@n1/2 1@n3/1'],
] as const)('a table shows %s = %j as %j', ([field, value, cell]) => {
  expect(replica.find(({ name }) => name === field)!.cell!({ [field]: value })).toEqual(cell);
});

test('the picture notes an offline region and held changes', () => {
  const listNotes = (held: number, offline: string) =>
    picture.sketch({ id: 'n1', region: 'eu', have: {}, held }, { offline }).notes;
  expect(listNotes(0, 'us')).toEqual([]);
  expect(listNotes(1, 'us,eu')).toMatchObject([{ text: 'offline' }, { text: 'holds 1 back' }]);
});

test('a replica has the writes that its version vector covers', () => {
  expect(['1@n1/2', '1@n1/3', '2@n1/1'].map((at) => picture.hasWrite!({ have: { '1@n1': 2 } }, at))).toEqual([
    true,
    false,
    false,
  ]);
});

test('only a leader is drawn as leading', () => {
  expect(['leader', 'follower'].map((role) => page.isLeading!({ role }))).toEqual([true, false]);
});

test('screens name the topology, the policy, and the switches that differ from their default', () => {
  const switches = { detection: 'sync', avoid: 'off', causal: 'off', eager: 'off', 'loop-guard': 'on' };
  expect(briefOptions!({ topology: 'star', conflict: 'custom=a.js', 'max-skew': '1s', ...switches })).toEqual(
    ['topology star', 'conflict custom', 'detection sync', 'causal off'],
  );
});
