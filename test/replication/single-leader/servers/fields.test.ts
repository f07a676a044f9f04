import { expect, test } from 'vitest';
import { unknownLag } from '../../../../src/replication/single-leader/observer/replica-view.ts';
import { createServerFields } from '../../../../src/replication/single-leader/servers/fields.ts';
import { pickLeaderOptions } from '../../../../src/replication/single-leader/servers/options.ts';
import { copying, formatCell, showReplica } from '../observer/shown-replica.ts';

const lagIn = (unit: string) => createServerFields(unit, []).replica.find(({ name }) => name === 'lag')!;

test.for<
  readonly [what: string, unit: string, fields: Record<string, unknown>, table: string, screen: string]
>([
  ['a follower with everything', 'byte', {}, 'good no', '0'],
  ['the leader', 'byte', { role: 'leader' }, 'dim -', 'dim -'],
  ['the furthest log without a leader', 'byte', { lag: unknownLag }, 'dim -', 'dim -'],
  ['an unrelated log', 'byte', { behind: null }, 'dim ?', 'dim ?'],
  ['a forked log', 'byte', { lag: { forked: true } }, 'bad forked', 'bad forked'],
  ['a copy', 'byte', { copy: copying }, 'caution has 25%', 'caution has 25%'],
  ['bytes', 'byte', { behind: 1200, lag: { appliedMs: 1500 } }, 'caution 1.2 KB, 1.5s', 'caution 1.2 KB'],
  ['transactions', 'transaction', { behind: 3 }, 'caution 3 transactions', 'caution 3'],
])('the lag in the table and on the live screen: %s', ([, unit, fields, ...cells]) => {
  const lag = lagIn(unit);
  expect([lag, lag.screen![0]!].map((column) => formatCell(column.cell!(showReplica(fields))))).toEqual(
    cells,
  );
});

test.for([
  ['entry', 'entries'],
  ['byte', 'bytes'],
] as const)('the help names the unit %s', ([unit, plural]) => {
  expect(lagIn(unit).screen![0]!.means).toBe(`how many ${plural} of the leader's log the node lacks`);
});

test('screens name `sync` and the options of the engine that differ from their defaults', () => {
  const fields = createServerFields('byte', pickLeaderOptions('sync', 'ack', 'failover'));
  expect(fields.briefOptions!({ sync: 'none', ack: 'durable', failover: 'naive' })).toEqual([
    'sync none',
    'failover naive',
  ]);
});

test.for([
  ['wal', 1],
  ['logical', 0],
] as const)('a failover is suggested only if a follower can take over: log %s', ([log, lines]) => {
  const snapshot = {
    failovers: { list: [] },
    leaders: [],
    options: { failover: 'manual', log },
    health: { shards: [] },
  };
  expect(createServerFields('byte', []).recount!(snapshot)).toHaveLength(lines);
});
