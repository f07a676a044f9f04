import { expect, test } from 'vitest';
import { isOptionalWrite } from '../../../../../src/app/testing/sweep/traces/cache-writes.ts';
import { data, text } from '../datasets/builders.ts';
import { siteOf, succeeded } from './script.ts';

const facts = { ...succeeded, cache: ['c*'], start: data(text('c:old', 1)) };

test.for([
  ['skip the fill of an absent key', 'SET c 1', 'SET c 1?', true],
  ['skip the update of a key of the start', 'SET c:old 2', 'SET c:old 2?', false],
  ['skip the update of a key that it has filled', 'SET c 1; SET c 2', 'SET c 1; SET c 2?', false],
  ['skip a fill after an invalidation', 'DEL c:old; SET c:old 2', 'DEL c:old; SET c:old 2?', true],
  ['skip a fill after a flush', 'FLUSHDB; SET c:old 2', 'FLUSHDB; SET c:old 2?', true],
  ['skip an increment', 'INCR c', 'INCR c?', false],
  ['skip a write to another key', 'SET k 1', 'SET k 1?', false],
  ['skip a transaction that also writes another key', 'SET c 1 & SET k 1', 'SET c 1 & SET k 1?', false],
  ['add an invalidation', 'DEL c', 'DEL c!; DEL c', true],
  ['skip an invalidation', 'DEL c', 'DEL c?', false],
  ['treat its usual invalidation as optional', 'DEL c', 'DEL c!', false],
] as const)('with --cache, a run may %s: `%s`, `%s`, %s', ([, clean, trapped, expected]) => {
  expect(isOptionalWrite(siteOf(clean, trapped), facts)).toBe(expected);
});

test('without the data of the start, no write counts as a fill', () => {
  expect(isOptionalWrite(siteOf('SET c 1', 'SET c 1?'), { ...facts, start: undefined })).toBe(false);
});
