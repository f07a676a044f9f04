import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { epochView } from '../../../src/replication/log/position-view.ts';
import { lossLines } from '../../../src/replication/single-leader/observer/loss-lines.ts';
import type { LostView } from '../../../src/replication/single-leader/observer/view.ts';
import { epochOf } from './statuses.ts';

const nodes = ['n1', 'n2', 'n3'].map((id) => ({
  id,
  disk: diskOf(id),
  state: id === 'n3' ? ('killed' as const) : ('running' as const),
}));
const leaders = [{ id: 'n1', shard: 0, epoch: epochView(epochOf(1, 'n1')), newest: true }];
const none: LostView = {
  acknowledged: 0,
  perhaps: 0,
  complete: true,
  timedOut: [],
  unseen: [],
  former: [],
  atRisk: [],
  unreadable: [],
  upTo: ['1@n1/3'],
};

test.for<readonly [lost: Partial<LostView>, told: readonly string[]]>([
  [{}, []],
  [{ acknowledged: null, perhaps: null, complete: false, unseen: ['n1'] }, []],
  [{ acknowledged: 1 }, ['1 acknowledged write is lost']],
  [
    { acknowledged: 258, perhaps: 1, complete: false, unseen: ['n1'] },
    [
      'at least 258 acknowledged writes are lost, 1 more is lost that may have been acknowledged; more may be lost, because disk n1 cannot be checked',
      '`replab lost` may know more: it also reads all disks and the histories of clients',
    ],
  ],
  [
    {
      acknowledged: 3,
      unseen: ['n3'],
      unreadable: [
        { disk: 'n3', shard: 0, first: '1@n1/3', count: 2, acknowledged: true },
        { disk: 'n2', shard: 0, first: '1@n1/5', count: 1, acknowledged: true },
      ],
    },
    [
      '3 acknowledged writes are lost; more may be lost, because disk n3 cannot be checked',
      'n3 is down, and its disk may still have 2 of them',
    ],
  ],
  [{ perhaps: 2 }, ['2 writes are lost that may have been acknowledged']],
  [
    { acknowledged: null, perhaps: null, unseen: ['n2.2'] },
    ['the old disk n2.2 may have had acknowledged writes that no other disk has'],
  ],
  [
    { atRisk: [{ node: 'n3', shard: 0, entries: 4 }] },
    ['n3 has 4 entries that n1 lacks, and will discard them when it follows n1'],
  ],
])('losses are told as far as they are known: %j', ([lost, told]) => {
  expect(lossLines({ nodes, leaders, lost: { ...none, ...lost } })).toEqual(told);
});

test.for([
  ['killed', 1, ['n3 is down, and its disk may still have it']],
  ['paused', 2, ['n3 is paused, and its disk may still have them']],
  ['starting', 2, []],
] as const)('a %s node has all %i lost writes', ([state, count, lines]) => {
  const unreadable = [{ disk: 'n3', shard: 0, first: '1@n1/3', count, acknowledged: true as const }];
  const lost = { ...none, acknowledged: count, unreadable };
  expect(lossLines({ nodes: [{ ...nodes[2]!, state }], leaders, lost }).slice(1)).toEqual(lines);
});

test.for<readonly [lost: Partial<LostView>, line: string]>([
  [{ acknowledged: null, perhaps: 1 }, '1 write is lost that may have been acknowledged'],
  [
    { unseen: ['n1.2', 'n2.2'] },
    'the old disks n1.2, n2.2 may have had acknowledged writes that no other disk has',
  ],
])('an incomplete count begins with what is known: %j', ([lost, line]) => {
  expect(lossLines({ nodes, leaders, lost: { ...none, complete: false, ...lost } })[0]).toBe(line);
});

test.for([
  ['discard', 'discard it when it follows n2'],
  ['keep', 'keep it aside when it follows n2'],
  ['refuse', 'not follow n2 (rejoin is refuse)'],
] as const)(
  'under rejoin %s, an entry at risk is compared with the newest leader of its shard',
  ([rejoin, end]) => {
    const n1 = leaders[0]!;
    const all = [n1, { ...n1, shard: 1, newest: false }, { ...n1, id: 'n2', shard: 1 }];
    const lost = { ...none, atRisk: [{ node: 'n3', shard: 1, entries: 1 }] };
    expect(lossLines({ nodes, leaders: all, lost, options: { rejoin } })).toEqual([
      `n3 has 1 entry that n2 lacks, and will ${end}`,
    ]);
  },
);
