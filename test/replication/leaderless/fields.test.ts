import { expect, test } from 'vitest';
import { leaderless } from '../../../src/replication/leaderless/mode.ts';
import { defineQuorumEngineMode } from '../../../src/replication/leaderless/servers/mode.ts';
import { fiveNodes, threeNodes } from './solo.ts';
import { statusOf } from './statuses.ts';

const onServers = defineQuorumEngineMode({ summary: '', options: [] });
const modes = { 'built-in nodes': leaderless, servers: onServers };
const caution = (text: string) => ({ text, paint: 'caution' });
const fieldOf = (name: string) =>
  [...leaderless.fields.replica, ...onServers.fields.replica].find((field) => field.name === name)!;

test.for([
  ['suspects', [], '-'],
  ['suspects', ['n2', 'n3'], caution('n2 n3')],
  ['differsFrom', [], '-'],
  ['differsFrom', ['n2'], caution('n2')],
  ['hints', { held: 0 }, '-'],
  ['hints', { held: 2 }, caution('2')],
  ['siblings', 0, '-'],
  ['siblings', 2, caution('2')],
  ['siblings', null, caution('?')],
] as const)('a table shows %s of %j as %j', ([name, value, cell]) => {
  expect(fieldOf(name).cell!({ [name]: value })).toEqual(cell);
});

test.for([
  [0, 0, 0, '-'],
  [0, 2, 0, { text: '0/2/0', paint: 'dim' }],
  [1, 2, 0, caution('1/2/0')],
  [0, 2, 3, caution('0/2/3')],
] as const)(
  'the live screen shows hints: %i held, %i delivered, %i expired',
  ([held, delivered, expired, cell]) => {
    expect(fieldOf('hints').screen![0]!.cell({ hints: { held, delivered, expired } })).toEqual(cell);
  },
);

test('servers have only the fields that they can report', () => {
  expect(onServers.fields.replica.map(({ name }) => name)).toEqual([
    'suspects',
    'differsFrom',
    'isStale',
    'missingAtLeast',
    'siblings',
  ]);
});

test.for([
  ['built-in nodes', 0, threeNodes, {}, 'no write quorum'],
  ['built-in nodes', 1, threeNodes, {}, null],
  ['built-in nodes', 3, fiveNodes, {}, null],
  ['built-in nodes', 2, fiveNodes, {}, 'some keys may lack a quorum'],
  ['built-in nodes', 2, fiveNodes, { sloppy: 'on' }, null],
  ['servers', 0, threeNodes, {}, 'no write quorum'],
  ['servers', 1, threeNodes, {}, null],
] as const)(
  '%s: with %i peers of %j in reach and %j, the obstacle is %s',
  ([mode, peers, members, options, why]) => {
    const reached = members.slice(1, 1 + peers);
    const situation = {
      node: 'n1',
      members,
      alive: members,
      reached,
      heard: reached,
      options,
      replicas: {},
      measureRoundTrip: () => 0,
    };
    expect(modes[mode].fields.page.findWriteObstacle!(situation)?.why ?? null).toBe(why);
  },
);

test('clients of Redis see each running replica as a master', () => {
  expect([statusOf(), null].map((status) => leaderless.factsOf(status).role)).toEqual(['master', 'slave']);
});

test('keys have siblings unless the last write wins', () => {
  expect(['dotted', 'lww'].map((versions) => leaderless.hasSiblings({ versions }))).toEqual([true, false]);
});
