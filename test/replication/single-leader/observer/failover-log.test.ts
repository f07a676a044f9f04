import { expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import { FailoverLog } from '../../../../src/replication/single-leader/observer/failover-log.ts';

type Happened = readonly [tMs: number, node: string | null, name: string, fields?: object];

function logOf(...events: readonly Happened[]) {
  const log = new FailoverLog();
  for (const [tMs, node, name, fields] of events)
    log.note({ tMs, node, name, fields: { disk: node, ...fields } } as SeenEvent);
  return log.view;
}

const chosen = (epoch: string, shard = 0): Happened => [
  2000,
  'n2',
  'failover-chosen',
  { from: '1@n1', epoch, shard, ms: 100 },
];

// n2 hears the last heartbeat at 1000 ms, detects the silence at 1900 ms, and leads at 2000 ms.
test.for<readonly [what: string, unnecessary: number, ...events: Happened[]]>([
  ['has run all the time', 1],
  ['has exited', 0, [1000, 'n1', 'exited']],
  ['was stopped', 0, [1000, 'n1', 'stopped']],
  ['restarted before its last heartbeat', 1, [1000, 'n1', 'started']],
  ['restarted during the silence', 0, [1001, 'n1', 'started']],
  ['runs on another disk', 0, [500, 'n1', 'started', { disk: 'n1.2' }]],
  ['stepped down while all nodes ran', 1, [900, 'n3', 'started'], [900, 'n1', 'stepped-down']],
  ['stepped down while a node was down', 0, [800, 'n1', 'stepped-down'], [900, 'n3', 'started']],
  ['has led again since', 1, [800, 'n1', 'stepped-down'], [900, 'n3', 'started'], [950, 'n1', 'promoted']],
  ['stepped down before an event of no node', 1, [800, 'n1', 'stepped-down'], [900, null, 'started']],
])('if the old leader %s, %i failovers are unnecessary', ([, unnecessary, ...events]) => {
  const detected: Happened = [1900, 'n2', 'failover-detected', { ms: 900 }];
  expect(logOf([0, 'n1', 'started'], ...events, detected, chosen('2@n2'))).toMatchObject({
    count: 1,
    unnecessary,
  });
});

test('a reconfiguration ends the failover of its own shard and epoch', () => {
  const { list } = logOf(
    chosen('2@n2'),
    chosen('2@n2', 1),
    chosen('3@n2', 1),
    [2100, 'n2', 'failover-reconfigured', { epoch: '2@n2', shard: 1, ms: 7 }],
    [2200, 'n2', 'caught-up', { epoch: '2@n2', ms: 9 }],
  );
  expect(list.map(({ reconfigurationMs }) => reconfigurationMs)).toEqual([null, 7, null]);
});
