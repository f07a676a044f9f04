import { expect, test } from 'vitest';
import { isMet, levelOf, quorumOf } from '../../../src/replication/requests/levels.ts';

const homes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const [eu, us] = [homes.slice(0, 3), homes.slice(3)];
const regionOf = (node: string): string => (eu.includes(node) ? 'eu' : 'us');

test.for([
  ['one', 1],
  ['quorum', 3],
  ['majority', 3],
  ['local-quorum', 3],
  ['each-quorum', 3],
  ['all', 5],
  ['2', 2],
  ['0', null],
  ['most', null],
] as const)('of five replicas, the level %s needs %s', ([level, need]) => {
  expect(levelOf(level, 5)).toBe(need);
});

test.for([
  ['quorum', [{ among: homes, need: 3 }]],
  ['local-quorum', [{ among: us, need: 2 }]],
  [
    'each-quorum',
    [
      { among: eu, need: 2 },
      { among: us, need: 2 },
    ],
  ],
] as const)('a regional level counts in each of its regions: %s', ([level, quorum]) => {
  expect(quorumOf(level, homes, regionOf, 'us')).toEqual(quorum);
});

test('a quorum is met when each group has enough replicas', () => {
  const quorum = quorumOf('each-quorum', homes, regionOf, null);
  expect(['n1', 'n4'].map((down) => isMet(quorum, (home) => home !== down))).toEqual([true, false]);
});
