import { expect, test } from 'vitest';
import { leaderlessOptions } from '../../../src/replication/leaderless/options.ts';
import { defineQuorumEngineMode } from '../../../src/replication/leaderless/servers/mode.ts';
import {
  leaderlessSettings,
  findOptionsMistake,
  quorumsOverlap,
} from '../../../src/replication/leaderless/settings.ts';
import { fiveNodes, threeNodes } from './solo.ts';

test.for([
  [['n1'], { n: 1, w: 1, r: 1 }],
  [['n1', 'n2'], { n: 2, w: 2, r: 2 }],
  [['n1', 'n2', 'n3', 'n4', 'n5'], { n: 3, w: 2, r: 2 }],
] as const)('the defaults are valid for %s', ([members, expected]) => {
  for (const { check, fallback } of leaderlessOptions) expect(check(fallback, members)).toBeNull();
  expect(findOptionsMistake({}, members)).toBeNull();
  expect(leaderlessSettings({}, members)).toMatchObject(expected);
});

test.for([
  [{ n: '4' }, 'A key cannot have 4 replicas on 3 nodes.'],
  [{ n: '2', w: '3' }, 'A write cannot wait for 3 replicas (--w), because each key has 2 (--n).'],
  [{ r: '4' }, 'A read cannot ask 4 replicas (--r), because each key has 3 (--n).'],
  [
    { coordinator: 'any' },
    'A node without the key can coordinate a write (--coordinator any) only with --versions lww.',
  ],
] as const)('%s is refused in words', ([options, fault]) => {
  expect(findOptionsMistake(options, ['n1', 'n2', 'n3'])).toBe(fault);
});

const regions = { n1: 'eu', n2: 'eu', n3: 'eu', n4: 'us' };

test.for([
  [{ coordinator: 'any', versions: 'lww' }, regions, null],
  [{ n: 'eu:3,us:1', w: 'each-quorum' }, regions, null],
  [{ n: 'eu:3,us:2' }, undefined, null],
  [{ n: 'eu:3,us:2' }, regions, 'A key cannot have 2 replicas in us, which has one node (--nodes).'],
  [{ n: 'eu:1,ap:1' }, regions, 'No node is in the region ap (--n). --regions puts nodes into regions.'],
  [{ w: 'all' }, regions, null],
  [{ r: 'local-quorum' }, {}, null],
  [
    { r: 'local-quorum' },
    regions,
    'The level local-quorum needs a cluster with a number of replicas for each region, such as --n eu:3,us:1.',
  ],
] as const)('%j on five nodes in %j: %s', ([options, given, mistake]) => {
  expect(findOptionsMistake(options, fiveNodes, given)).toBe(mistake);
});

test.for([
  ['quorum', 'quorum', 4, 4, true],
  ['3', '3', 3, 3, false],
  ['local-quorum', 'local-quorum', 2, 2, false],
  ['each-quorum', 'local-quorum', 4, 2, true],
  ['local-quorum', 'each-quorum', 2, 4, true],
  ['each-quorum', '2', 4, 2, false],
] as const)(
  'with n = eu:3,us:3, w = %s and r = %s need %i and %i homes, and overlap: %s',
  ([write, read, w, r, overlap]) => {
    const settings = leaderlessSettings({ n: 'eu:3,us:3', w: write, r: read }, fiveNodes);
    expect([settings.w, settings.r, quorumsOverlap(settings)]).toEqual([w, r, overlap]);
  },
);

test('each-quorum counts a majority in each region, which can be more than one of all homes', () => {
  expect(leaderlessSettings({ n: 'eu:2,us:2', w: 'each-quorum' }, fiveNodes)).toMatchObject({ w: 4, r: 3 });
});

const counts = 'a number of nodes, or one for each region, such as eu:3,us:2';

test.for([
  ['n', 'eu:3,us:2', null],
  ['n', '0', counts],
  ['n', 'eu:3,eu:2', counts],
  ['n', 'eu:3,us', counts],
  ['w', 'most', 'one, quorum, all, local-quorum, each-quorum or a number of replicas'],
  ['anti-entropy', '100ms', null],
  ['anti-entropy', '99ms', 'off or a duration from 100ms to 1h'],
  ['hint-ttl', 'long', 'a duration, such as 30s or 3h'],
] as const)('--%s %s: %s', ([name, text, expected]) => {
  expect(leaderlessOptions.find((option) => option.name === name)!.check(text, threeNodes)).toBe(expected);
});

const onServers = defineQuorumEngineMode({ summary: '', options: [] });

test.for([
  ['n', '3', null],
  ['n', 'eu:3', 'a number of nodes'],
  ['w', 'all', null],
  ['w', 'most', 'one, quorum, all or a number of replicas'],
  ['r', 'local-quorum', 'one, quorum, all or a number of replicas'],
] as const)('on servers, which know no regions, --%s %s: %s', ([name, text, expected]) => {
  expect(onServers.options.find((option) => option.name === name)!.check(text, threeNodes)).toBe(expected);
});

test.for([
  [{ w: '5' }, null],
  [{ n: '3' }, 'On this engine every node keeps every key, so n (3) must be the number of nodes (5).'],
] as const)('five servers with %j: %s', ([options, mistake]) => {
  expect(onServers.findOptionsMistake(options, fiveNodes)).toBe(mistake);
});
