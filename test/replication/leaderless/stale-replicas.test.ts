import { expect, test } from 'vitest';
import { StaleReplicas } from '../../../src/replication/leaderless/stale-replicas.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { threeNodes } from './solo.ts';

/**
 * Plays rounds of one partition, 400 ms apart. A round has a word for each node: a digest and its number of keys, such as
 * `A2`; `A2-1` if one of them is deleted; `-` for a node that is down, and `?` for a busy one; `x` if it has
 * dropped the partition; and `!` before the first answer of a new disk.
 */
function play(rounds: string) {
  const stale = new StaleReplicas();
  const disks = threeNodes.map((id) => diskOf(id));
  const lostWith: string[] = [];
  let missing = {};
  for (const [i, round] of rounds.split(' | ').entries()) {
    const nodes = round.split(' ').map((word, at) => {
      if (word.startsWith('!')) disks[at]! += 1000;
      const [, digest, rows, deleted = 0] = /^!?([A-Z])(\d+)(?:-(\d))?$/.exec(word) ?? [];
      const summary = {
        id: 0,
        digest: digest?.charCodeAt(0) ?? 0,
        rows: Number(rows),
        live: Number(rows) - Number(deleted),
      };
      const state = word === '-' ? ('killed' as const) : ('running' as const);
      const partitions = /[-?]$/.test(word) ? null : word === 'x' ? [] : [summary];
      return { id: threeNodes[at]!, disk: disks[at]!, state, partitions };
    });
    const report = stale.compare(nodes, () => threeNodes, 400 * i);
    missing = Object.fromEntries(report.stale);
    lostWith.push(...report.lostWith);
  }
  return { missing, lostWith };
}

const stay = (round: string): string => Array.from({ length: 4 }, () => round).join(' | ');

test.for([
  ['a write that is on its way is no lag', 'A1 A1 A1 | B2 B2 A1 | B2 B2 A1 | B2 B2 A1', {}],
  ['a busy key is never at rest', 'A1 A1 A1 | B1 C1 A1 | D1 D1 E1 | F1 G1 H1 | I1 J1 K1 | L1 M1 N1', {}],
  [
    'a node that is one round behind keeps up',
    'A1 A1 A1 | B2 B2 A1 | C3 C3 B2 | D4 D4 C3 | E5 E5 D4 | F6 F6 E5',
    {},
  ],
  ['a node comes back without new keys', `A1 A1 A1 | ${stay('B9 B9 -')} | B9 B9 A1`, { n3: 8 }],
  ['a node comes back with an old value', `A1 A1 A1 | ${stay('B1 B1 -')} | B1 B1 A1`, { n3: 1 }],
  ['a node has missed a deletion', `A2 A2 A2 | ${stay('B2-1 B2-1 A2')}`, { n3: 1 }],
  [
    'later writes do not hide missing keys',
    `A1 A1 A1 | ${stay('B9 B9 -')} | C10 C10 D2 | E11 E11 F3`,
    { n3: 7 },
  ],
  [
    'a partial repair does not blame the others',
    `A1 A1 A1 | ${stay('B9 B9 A1')} | ${stay('B9 B9 C4')}`,
    { n3: 5 },
  ],
  ['a repair ends it', `A1 A1 A1 | ${stay('B9 B9 A1')} | B9 B9 B9`, {}],
  ['a repair of one node leaves the other', `A1 A1 A1 | ${stay('B1 A1 A1')} | B1 B1 A1`, { n3: 1 }],
  ['the only node with a write dies', `A1 A1 A1 | B1 A1 A1 | ${stay('- A1 A1')}`, { n2: 1, n3: 1 }],
  [
    'a new disk is empty, also under writes',
    'A9 A9 A9 | B10 B10 !C1 | D11 D11 E2 | F12 F12 G3 | H13 H13 I4',
    { n3: 8 },
  ],
  [
    'a new disk lacks only a tombstone',
    `A1-1 A1-1 A1-1 | A1-1 A1-1 !Z0 | ${stay('A1-1 A1-1 Z0')}`,
    { n3: 0 },
  ],
  ['a busy node is not accused', `A1 A1 A1 | ${stay('B9 B9 ?')} | C12 C12 B9`, {}],
  ['a busy node keeps its verdict', `A1 A1 A1 | ${stay('B9 B9 A1')} | C20 C20 ?`, { n3: 8 }],
  ['a new disk is in doubt until it is read', 'A1 A1 A1 | A1 A1 !?', { n3: 0 }],
  ['a repaired node may be one round behind', `A1 A1 A1 | ${stay('B9 B9 A1')} | C10 C10 B9`, {}],
  ['a dropped database is not missed', `A9 A9 A9 | A9 A9 - | ${stay('x x -')}`, {}],
  ['both sides of a cut have written', `A1 A1 A1 | B1 C1 C1 | ${stay('B1 C1 C1')}`, { n1: 0, n2: 0, n3: 0 }],
  [
    'collected tombstones are no missing keys',
    `A3-2 A3-2 A3-2 | B1 A3-2 A3-2 | ${stay('B1 A3-2 A3-2')}`,
    { n1: 0 },
  ],
] as const)('%s', ([, rounds, missing]) => {
  expect(play(rounds)).toEqual({ missing, lostWith: [] });
});

test('a missed overwrite shows beside a key that is written in each round', () => {
  const busy = (third: string): string =>
    Array.from('BCDEFGHIJK', (digest, i) => `${digest}2 ${digest}2 ${third[i]}2`).join(' | ');
  expect(play(`A2 A2 A2 | ${busy('MNOPQRSTUV')}`).missing).toEqual({ n1: 0, n2: 0, n3: 0 });
  expect(play(`A2 A2 A2 | ${busy('MNOPQRSTUV')} | L2 L2 L2`).missing).toEqual({});
  expect(play(`A2 A2 A2 | ${busy('ABCDEFGHIJ')}`).missing).toEqual({});
});

test('a disk with the only copy of a write is reported once, and one with shared writes is not', () => {
  expect(play(`A1 A1 A1 | B2 A1 A1 | ${stay('- A1 A1')} | !Z0 A1 A1 | ${stay('A1 A1 A1')}`)).toEqual({
    missing: {},
    lostWith: ['n1'],
  });
  expect(play(`A1 A1 A1 | B2 B2 A1 | !Z0 B2 A1 | ${stay('B2 B2 B2')}`)).toEqual({
    missing: {},
    lostWith: [],
  });
});
