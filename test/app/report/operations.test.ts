import { expect, test } from 'vitest';
import { findLostRequests, type TimedOperation } from '../../../src/app/report/operations.ts';
import { manualHistory } from '../../../src/cluster/state/state-dir.ts';
import { tellEvents } from './events.ts';

test.each([
  ['lose-request', 'x', 150, 1],
  ['lose-reply', 'x', 150, 0],
  ['lose-request', 'other', 150, 0],
  ['lose-request', 'x', 50, 0],
  ['lose-request', 'x', 250, 0],
])('a trap %s and a write of %s at %i ms give %i lost requests', (effect, key, fromMs, lost) => {
  const events = tellEvents(
    [null, 'ready'],
    [null, 'trap', { id: 'f1' }],
    ['n1', 'trap-fired', { id: 'f1', effect, statement: 'RL.PUT x 1' }],
  );
  const operation = { key, node: 'n1', outcome: 'info' };
  const write = { historyName: manualHistory, fromMs, toMs: null, operation } as TimedOperation;
  expect(findLostRequests([write], events).size).toBe(lost);
});
