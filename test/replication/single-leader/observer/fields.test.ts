import { expect, test } from 'vitest';
import { epochView, positionView } from '../../../../src/replication/log/position-view.ts';
import { singleLeaderFields } from '../../../../src/replication/single-leader/observer/fields.ts';
import { unknownLag } from '../../../../src/replication/single-leader/observer/replica-view.ts';
import { epochOf } from '../statuses.ts';
import { copying, formatCell, showReplica } from './shown-replica.ts';

const fieldOf = (name: string) => singleLeaderFields.replica.find((field) => field.name === name)!;
const lacking = { entries: 3, receivedMs: 1500, appliedMs: 2500 };

test.for<readonly [what: string, fields: object, table: string, behind: string, since: string]>([
  ['a follower with everything', {}, 'good no', '0', 'dim -'],
  ['the leader', { role: 'leader' }, '-', 'dim -', 'dim -'],
  ['a lagging follower', { lag: lacking }, 'caution 3 entries, 1.5s', 'caution 3', 'caution 1.5s'],
  [
    'a lag of unknown age',
    { lag: { entries: 1, receivedMs: null } },
    'caution 1 entry',
    'caution 1',
    'dim -',
  ],
  ['an old leader', { role: 'leader', lag: lacking }, 'caution 3 entries, 1.5s', 'caution 3', 'caution 1.5s'],
  [
    'unapplied entries',
    { lag: { appliedMs: 250 } },
    'caution applying, 250ms',
    'caution apply',
    'caution 250ms',
  ],
  ['a forked log', { lag: { ...lacking, forked: true } }, 'bad forked', 'bad forked', 'caution 1.5s'],
  ['a copy', { copy: copying, lag: lacking }, 'caution 25% copied', 'caution has 25%', 'dim -'],
  ['the furthest log without a leader', { lag: unknownLag }, '?', 'dim (0)', 'dim -'],
  ['a shorter log without a leader', { lag: unknownLag, behind: 2 }, '?', 'caution (2)', 'dim -'],
  ['an unknown distance', { lag: unknownLag, behind: null }, '?', 'dim ?', 'dim -'],
])('the lag of %s, in the table and on the live screen', ([, fields, ...cells]) => {
  const lag = fieldOf('lag');
  const replica = showReplica(fields);
  expect([lag, ...lag.screen!].map((column) => formatCell(column.cell!(replica)))).toEqual(cells);
});

const at = (number: number, node: string, index: number) =>
  positionView({ epoch: epochOf(number, node), index });

test.for([
  ['of its epoch is an index', at(2, 'n2', 12), undefined, false, '12'],
  ['of an earlier epoch is written in full', at(1, 'n2', 12), undefined, false, '1@n2/12'],
  ['of another disk is written in full', at(2, 'n1', 12), undefined, false, '2@n1/12'],
  ['of an empty log is 0', at(0, 'n1', 0), undefined, false, '0'],
  ['is never shown ahead of the leader', at(2, 'n2', 12), at(2, 'n2', 10), false, '10'],
  ['of a forked log is not capped', at(2, 'n2', 12), at(2, 'n2', 10), true, '12'],
  ['is not capped by another epoch', at(2, 'n2', 12), at(3, 'n3', 10), false, '12'],
] as const)('on the live screen, a position %s', ([, received, end, forked, cell]) => {
  const replica = showReplica({ epoch: epochView(epochOf(2, 'n2')), received, lag: { forked } });
  expect(fieldOf('received').screen![0]!.cell(replica, end && { received: end })).toBe(cell);
});

test('tables have a column for the epoch, two positions and the lag', () => {
  const titles = singleLeaderFields.replica.flatMap(({ title }) => title ?? []);
  expect(titles).toEqual(['EPOCH', 'RECEIVED', 'APPLIED', 'BEHIND']);
});

test.for([
  ['epoch', {}, '1@n1'],
  ['leader', { leader: 'n1' }, 'n1'],
  ['leader', { leader: null }, '-'],
  ['digest', { digest: null }, '?'],
] as const)('the cell of the %s of a follower with %j is %s', ([name, fields, cell]) => {
  expect(fieldOf(name).cell!(showReplica(fields))).toBe(cell);
});
