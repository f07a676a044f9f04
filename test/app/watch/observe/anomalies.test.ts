import { expect, test } from 'vitest';
import { countLoadReads, markLoadReads } from '../../../../src/app/watch/observe/load-reads.ts';
import { parseOperations } from '../../../../src/app/watch/observe/operations.ts';
import { healthy } from '../story.ts';
import { observationOf, operationsOf } from './seen.ts';

const isStale = (lines: string, values = {}) =>
  observationOf(healthy(3, 9, 0), operationsOf(...lines.split(', ')), values).operations.at(-1)!.stale !==
  undefined;

test.for([
  ['a write x 1, a write x 2, b read x 1', true],
  ['a write x 1, b read x -', true],
  ['a write x 1, a delete x -, b read x 1', true],
  ['a write x 1, a write x 2, a write x 1 n1 fail, b read x 1', true],
  ['a write x 1, a write x 2, a write x 1, b read x 1', false],
  ['a write x 1, a delete x -, b read x -', false],
  ['a write x 1, a write y 2, b read x 1', false],
  ['a write x 1, a write x 2 n1 info, b read x 1', false],
  ['a write x 1 n1 info, a write x 2, b read x 1', false],
  ['a write x 1 n1 slow, c write x 2, b read x 1', false],
  ['a write x 1, a write x 2 n1 slow, b read x 1', false],
  ['a write x 1, a write x 2 n1 lost, b read x 1', false],
  ['a write x 2, a write x 1, a incr x 1, b read x 2', false],
  ['a write x 1 n1 1@n1/3, b read x - n1 1@n1/4', false],
  ['a write x 1 n1 1@n1/3, b read x - n2 1@n1/2', true],
  ['a write x 1, b read x foreign', false],
] as const)('%s: stale is %s', ([lines, stale]) => {
  expect(isStale(lines)).toBe(stale);
});

test('a read is not stale if another program may have deleted the key', () => {
  expect(isStale('a write x 1, b read x -', { x: [null, null, null] })).toBe(false);
  expect(isStale('a write x 1, b read x -', { x: ['1', null, null] })).toBe(true);
});

test('the end of a history gives its whole operations, unless it is from before a reset', () => {
  const lines = [
    '{"beganMs":100,"life":"a"}',
    '{"type":"ok","process":1,"f":"read","key":"cut off"}',
    '{"type":"invoke","process":1,"f":"write","key":"x","value":1,"time":1000000}',
    '{"type":"inv',
    '{"type":"invoke","process":2,"f":"read","key":"x","session":"bob"}',
    '{"type":"fail","process":1,"f":"write","node":"n2","error":"not-leader","time":3000000}',
  ];
  expect(parseOperations('manual', lines, 'a')).toMatchObject([
    { client: null, startMs: 101, answer: { outcome: 'fail', endMs: 103, node: 'n2', error: 'not-leader' } },
    { client: 'bob', answer: null },
  ]);
  expect(parseOperations('manual', lines, 'b')).toEqual([]);
});

test.for([
  ['a write x 1, a write x 2, b read x 1, b read x 2', 1],
  ['b read x old, a write x 9, b read x old, b read x -', 2],
  ['a write x 9, b read x old', 0],
  ['b write y 1 n1 info, a write x 9, b read x old', 0],
  ['a write x 1, a write x 2 n1 slow, b read x 1', 0],
  ['a write x 1, b read x - n3 fail', 0],
  ['b read x old', undefined],
] as const)('the end of a load, %s, proves %s reads stale', ([lines, stale]) => {
  const operations = operationsOf(...lines.split(', ')).map((one) => ({ ...one, load: 'l1' }));
  expect(countLoadReads(markLoadReads(operations, []))?.stale).toBe(stale);
});

test.for([
  ['b read x old, a write x 9, b read x 9', true],
  ['b read x old, a write x 9 n1 fail, b read x old', false],
  ['b write y 1 n1 info, a write x 9, b read x old', false],
] as const)('the end of a load, %s, can show that a read is stale: %s', ([lines, canFindStale]) => {
  const operations = operationsOf(...lines.split(', ')).map((one) => ({ ...one, load: 'l1' }));
  expect(countLoadReads(markLoadReads(operations, []))).toMatchObject({ stale: 0, canFindStale });
});
