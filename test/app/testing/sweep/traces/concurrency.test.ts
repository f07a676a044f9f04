import { expect, test } from 'vitest';
import {
  hasSameWrites,
  isEraserConcurrent,
  maySwapKeys,
} from '../../../../../src/app/testing/sweep/traces/concurrency.ts';
import { commitOf, siteOf } from './script.ts';

const inTurn = 'put t a; drop t a; put t b; drop t b';
const overlapping = 'put t a; put t b; drop t a; drop t b';

test.for<[name: string, clean: string, trapped: string, expected: boolean, second?: string]>([
  ['all runs keep one order', inTurn, 'put t a!; drop t a; put t b; drop t b', false],
  ['a write overtakes a delete', inTurn, 'put t a!; put t b; drop t a; drop t b', true],
  ['it does so in a clean run', inTurn, 'put t a!; drop t a; put t b; drop t b', true, overlapping],
  ['deletes overtake each other', overlapping, 'put t a!; put t b; drop t b; drop t a', false],
  ['two writes swap their sides of a delete', inTurn, 'put t b!; drop t a; put t a; drop t b', true],
  ['the writes have new ids', 'add t 1; drop t 1', 'add t 2!; drop t 2', false],
  ['a write is lost', inTurn, 'put t a?; drop t a; put t b; drop t b', false],
  ['a retry keeps the order', inTurn, 'put t a!; put t a; drop t a; put t b; drop t b', false],
  ['a delete overtakes a retry', inTurn, 'put t a!; drop t a; put t a; put t b; drop t b', true],
  ['a write overtakes after two usual equal ones', `put t a; ${inTurn}`, `put t a!; ${overlapping}`, true],
  ['the run begins with the delete', 'drop t a; put t b', 'drop t a; put t b!', false],
  [
    'a write commits while the delete waits',
    'put t a',
    'put t a!; sent drop t a; put t b; done drop t a',
    true,
  ],
  ['another delete does so', 'put t a', 'put t a!; sent drop t a; drop t b; done drop t a', false],
  ['a write commits while another waits', 'put t a', 'put t a!; sent put t c; put t b; done put t c', false],
])('whether a delete is concurrent if %s', ([, clean, trapped, expected, second]) => {
  expect(isEraserConcurrent(siteOf(clean, trapped, second), commitOf('drop t a'))).toBe(expected);
});

test('a statement that empties a table is never concurrent', () => {
  const site = siteOf('add t a; clear t; add t b; clear t', 'add t a!; add t b; clear t; clear t');
  expect(isEraserConcurrent(site, commitOf('clear t'))).toBe(false);
});

const swapped = 'INCR id!; INCR id; SET a 1; SET a 2';

test.for([
  ['workers draw their ids in another order', swapped, commitOf('DEL a'), true],
  ['they keep the order', 'INCR id!; SET a 1; INCR id; SET a 2', commitOf('DEL a'), false],
  ['the run stops early', 'INCR id!; SET a 1', commitOf('DEL a'), false],
  ['all keys are deleted', swapped, commitOf('FLUSHDB'), false],
  ['the delete follows a listing', swapped, { ...commitOf('DEL a'), followsListing: true }, false],
  ['the delete is one of rows', swapped, commitOf('drop t a'), false],
] as const)('whether a deleted key may belong to another job if %s', ([, trapped, eraser, expected]) => {
  expect(maySwapKeys(siteOf('INCR id; SET a 1; INCR id; SET a 2', trapped), eraser)).toBe(expected);
});

test.for([
  ['add t a', 'add t a!', true],
  ['add t a', 'add t a?; add t a', true],
  ['add t a', 'add t a?; add t b', false],
  ['add t a; add t a', 'add t a; add t a?; add t b', false],
  ['wipe t', 'wipe t!; wipe t', true],
  ['drop t a', 'drop t a!; drop t a', false],
  ['set t 1', 'set t 1!; set t 1', false],
  ['SET a 1', 'SET a 1!; SET a 1', true],
  ['SET a 1', 'SET a 1!; SET a 2', false],
  ['SET a 1', 'SET a 1!; SET a 1; SET a 1', false],
  ['INCR a', 'INCR a!; INCR a', false],
] as const)('instead of `%s`, `%s` has surely had the same effect: %s', ([clean, trapped, expected]) => {
  expect(hasSameWrites(siteOf(clean, trapped))).toBe(expected);
});
