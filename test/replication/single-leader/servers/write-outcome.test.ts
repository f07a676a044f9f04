import { describe, expect, test } from 'vitest';
import { epochView } from '../../../../src/replication/log/position-view.ts';
import type { Lineage } from '../../../../src/replication/single-leader/servers/lineage.ts';
import {
  createServerLossFinder,
  judgeWriteByPoint,
} from '../../../../src/replication/single-leader/servers/write-outcome.ts';
import { epochOf } from '../statuses.ts';

// n2 took over from n1 at the offset 90. The branch x is unrelated to both.
const [x, a, b] = [
  { branch: 'x', epoch: epochView(epochOf(7, 'n3')), parent: null },
  { branch: 'a', epoch: epochView(epochOf(1, 'n1')), parent: null },
  { branch: 'b', epoch: epochView(epochOf(2, 'n2')), parent: { branch: 'a', offset: 90 } },
] as const;
const end = { branch: 'b', offset: 100 };

describe('a write on a real engine', () => {
  test.for<readonly [outcome: string, what: string, at: string | undefined, floor?: string, f?: string]>([
    ['kept', 'at the fork', '1@n1/90'],
    ['kept', 'from before its leader was known', '1@-/90'],
    ['kept', 'after the last answer of the leader', '2@n2/120'],
    ['lost', 'that began when its branch had reached the fork', '1@n1/95', '1@n1/90'],
    ['unknown', 'that began before that', '1@n1/95', '1@n1/89'],
    ['unknown', 'with no earlier position', '1@n1/95'],
    ['unknown', 'that added nothing to the log', '1@n1/95', '1@n1/95'],
    ['unknown', 'that deletes', '1@n1/95', '1@n1/90', 'delete'],
    ['unknown', 'of an unrelated branch', '7@n3/5', '7@n3/1'],
    ['unknown', 'of an epoch of another disk', '1@n3/90'],
    ['unknown', 'without a position', undefined],
  ])('is %s: one %s', ([outcome, , at, floor, f]) => {
    expect(judgeWriteByPoint([x, a, b], end, { at, f }, [floor])).toBe(outcome);
  });

  test.for([
    [90, 'write', 'lost'],
    [90, 'delete', 'lost'],
    [89, 'write', 'unknown'],
    [95, 'write', 'unknown'],
  ] as const)('with its own floor %s, a %s that ends at 95 is %s', ([floor, f, outcome]) => {
    expect(judgeWriteByPoint([a, b], end, { at: '1@n1/95', floor, f }, [])).toBe(outcome);
  });

  test.for([
    ['1@n1/90', 'unknown'],
    ['2@n2/95', 'kept'],
  ] as const)('at %s is %s after the first branch was rewritten', ([at, outcome]) => {
    const lineage: Lineage = [{ ...a, isRewritten: true }, b];
    expect(judgeWriteByPoint(lineage, end, { at }, [])).toBe(outcome);
  });
});

describe('the page judges a write by the last leader of the recording', () => {
  const ledBy = ({ epoch }: Lineage[number]) => ({
    branches: [a, b],
    leaders: [{ id: epoch.node, epoch, newest: true }],
  });
  const reached = (tMs: number) => ({ tMs, nodes: [{ received: { text: '1@n1/90' } }] });
  const failedOver = { tMs: 500, ...ledBy(b) };
  const leaderless = { tMs: 600, leaders: [] };
  const earlier = (endMs: number) => ({ f: 'write', at: '1@n1/90', startMs: 0, endMs });
  const lost = { outcome: 'lost', how: 'n2 took over without it' };
  const down = { name: 'down', tMs: 500 };

  // The write begins at 100 ms.
  test.for<readonly [what: string, at: string, recording: object, found: object]>([
    ['kept', '1@n1/90', {}, { outcome: 'kept' }],
    ['lost, by a snapshot before it', '1@n1/95', { snapshots: [reached(99), failedOver] }, lost],
    ['lost, by a write before it', '1@n1/95', { writes: [earlier(99)] }, lost],
    [
      'lost in a split brain',
      '1@n1/95',
      {
        writes: [earlier(99)],
        events: [{ name: 'promoted', node: 'n2', tMs: 99, fields: { epoch: '2@n2' } }],
      },
      { ...lost, how: 'n1 acknowledged it after n2 took over' },
    ],
    [
      'doubtful, if those came no earlier',
      '1@n1/95',
      { snapshots: [reached(100), failedOver], writes: [earlier(100)] },
      { outcome: 'doubtful' },
    ],
    [
      'not kept if that leader is gone',
      '1@n1/90',
      { snapshots: [failedOver, leaderless] },
      { outcome: 'unknown' },
    ],
    [
      'lost although that leader is gone',
      '1@n1/95',
      { snapshots: [reached(99), failedOver, leaderless] },
      lost,
    ],
    [
      'kept, whoever answers during `down`',
      '1@n1/90',
      { snapshots: [failedOver, { tMs: 600, ...ledBy(a) }], events: [down, { name: 'stopped', tMs: 700 }] },
      { outcome: 'kept' },
    ],
    [
      'kept after the next `up`',
      '1@n1/90',
      {
        events: [
          { ...down, tMs: 200 },
          { name: 'up', tMs: 300 },
        ],
      },
      { outcome: 'kept' },
    ],
    [
      'unknown under an outdated leader',
      '1@n1/90',
      { snapshots: [{ tMs: 500, ...ledBy(a) }] },
      { outcome: 'unknown' },
    ],
    ['unknown without a leader', '1@n1/90', { snapshots: [leaderless] }, { outcome: 'unknown' }],
    [
      'unknown without branches',
      '1@n1/90',
      { snapshots: [{ ...failedOver, branches: [] }] },
      { outcome: 'unknown' },
    ],
  ])('%s', ([, at, recording, found]) => {
    const find = createServerLossFinder({ events: [], snapshots: [failedOver], writes: [], ...recording });
    expect(find({ f: 'write', at, startMs: 100, endMs: 110 })).toEqual(found);
  });
});
