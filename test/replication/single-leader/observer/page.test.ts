import { expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import { createLeaderPage } from '../../../../src/replication/single-leader/observer/page.ts';

const page = createLeaderPage('entries');

const promoted = (at?: string, after?: string) => ({ name: 'promoted', node: null, fields: { at, after } });
const discarded = (node: string, at: string) => ({ name: 'discarded', node, fields: { at } });
const first = promoted('1@n1/1', '0@-/0');
const second = promoted('2@n2/6', '1@n1/5');

test.for<readonly [what: string, at: string, events: readonly object[], how: string | null]>([
  ['that the next leader has', '1@n1/5', [first, second], null],
  ['that the next leader lacks', '1@n1/6', [first, second], 'n2 took over without it'],
  [
    'that nodes have discarded',
    '1@n1/7',
    [first, second, discarded('n1', '1@n1/7'), discarded('n3', '1@n1/7')],
    'discarded by n1, n3',
  ],
  ['of the newest epoch', '2@n2/9', [first, second], null],
  ['that a third leader brought back', '1@n1/7', [first, second, promoted('3@n1/9', '1@n1/8')], null],
  ['of a bypassed epoch', '2@n2/7', [first, second, promoted('3@n1/9', '1@n1/8')], 'n1 took over without it'],
  ['after a promotion that the recording lacks', '1@n1/6', [second], null],
  ['with an incomplete event', '1@n1/6', [first, promoted('2@n2/6'), promoted(undefined, '1@n1/5')], null],
  ['of another shard', '1=1@n1/6', [first, second], null],
  ['without a position', '', [first, second], null],
])('the page judges a write %s', ([, at, events, how]) => {
  const find = page.createLossFinder!({ events: events as SeenEvent[], snapshots: [], writes: [] });
  expect(find({ f: 'write', at, startMs: 0, endMs: 1 })).toEqual(
    how === null ? { outcome: 'unknown' } : { outcome: 'lost', how },
  );
});

test.for([
  [1699, 'discarded by n1'],
  [1701, 'n1 acknowledged it after n2 took over'],
] as const)('a lost write that begins at %s ms, around a takeover: %s', ([startMs, how]) => {
  const events: readonly object[] = [
    { ...first, node: 'n1', tMs: 0, fields: { ...first.fields, epoch: '1@n1' } },
    { ...second, node: 'n2', tMs: 1700, fields: { ...second.fields, epoch: '2@n2' } },
    discarded('n1', '1@n1/6'),
  ];
  const find = page.createLossFinder!({ events: events as SeenEvent[], snapshots: [], writes: [] });
  expect(find({ f: 'write', at: '1@n1/6', startMs, endMs: 1800 })).toEqual({ outcome: 'lost', how });
});

test('a replica leads if its role says so', () => {
  expect(['leader', 'follower'].map((role) => page.isLeading!({ role }))).toEqual([true, false]);
});
