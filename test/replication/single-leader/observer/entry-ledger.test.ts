import { expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import {
  enterStatus,
  recordEvent,
  type EntryLedger,
} from '../../../../src/replication/single-leader/observer/entry-ledger.ts';
import { followerOf } from '../statuses.ts';

type Happened = readonly [name: string, index: number, fields?: object];

const timeout = (index: number): Happened => ['write-unknown', index, { code: 'not-replicated' }];

test.for<readonly [rule: string, facts: object, ...events: Happened[]]>([
  ['a promotion shows the first entry of its epoch', { first: 4 }, ['promoted', 4]],
  ['an event without a position is ignored', { configs: [4] }, ['config', 4], ['promoted', 0, { at: null }]],
  ['settings and members are noted once', { configs: [4, 5] }, ['config', 4], ['members', 5], ['config', 4]],
  [
    'a discarded entry is noted only if it has settings',
    { configs: [4] },
    ['discarded', 4, { entry: 'config' }],
    ['discarded', 5, { entry: 'rows' }],
    ['halted', 6, { entry: 'config' }],
  ],
  ['timeouts in a row form a run', { timedOut: [{ from: 4, to: 5 }] }, timeout(4), timeout(4), timeout(5)],
  [
    'a gap begins a new run',
    { timedOut: [4, 6, 2].map((at) => ({ from: at, to: at })) },
    timeout(4),
    timeout(6),
    timeout(2),
  ],
  [
    'other unknown outcomes are no timeouts',
    { timedOut: [{ from: 4, to: 4 }] },
    timeout(4),
    ['write-unknown', 5, { code: 'stepped-down' }],
    ['sync-lost', 5, { code: 'not-replicated' }],
  ],
])('%s', ([, facts, ...events]) => {
  const ledger: EntryLedger = {};
  for (const [name, index, fields] of events)
    recordEvent(ledger, {
      tMs: 0,
      node: 'n1',
      name,
      fields: { at: `1@n1/${index}`, ...fields },
    } as SeenEvent);
  expect(ledger['1@n1']).toMatchObject({ first: null, configs: [], timedOut: [], ...facts });
});

test('an empty log adds no epoch to the ledger', () => {
  const ledger: EntryLedger = {};
  enterStatus(ledger, followerOf('n1', 0));
  expect(ledger).toEqual({});
});
