import { expect, test } from 'vitest';
import { hashSpelledWrites } from '../../../../../src/statements/commit-values.ts';
import {
  listDeviations,
  listMiscounted,
  needsOwnComparison,
} from '../../../../../src/app/testing/sweep/traces/suspects.ts';
import { afterTrap, siteOf, spell, succeeded } from './script.ts';

test.for<[name: string, clean: string, trapped: string, found: Record<string, string>, second?: string]>([
  ['another value', 'set t 1; set t 2', 'set t 1; set t 3', { 'set t 3': 'value' }],
  ['the same values in another order', 'set t 1; set t 2', 'set t 2; set t 1', {}],
  [
    'another value after a swap',
    'set t 1; set t 2; set t 3',
    'set t 2; set t 1; set t 4',
    {
      'set t 2': 'maybe-id',
      'set t 1': 'maybe-id',
      'set t 4': 'value',
    },
  ],
  ['shifted numbers', 'add t 1; add t 2', 'add t 2; add t 3', { 'add t 2': 'maybe-id' }],
  ['shifted numbers and an extra use', 'add t 1; add t 2', 'add t 2; add t 5; add t 6', {}],
  ['another value and an extra use', 'set t 1', 'set t 2; set t 3', { 'set t 3': 'value' }],
  ['another value and fewer uses', 'set t 1; set t 2', 'set t 3', {}],
  ['a statement whose count varies', 'set t 1', 'set t 2', {}, 'set t 1; set t 1'],
  ['a statement of only one clean run', 'get t', 'set t 2', {}, 'set t 1'],
  [
    'a random value',
    'set t 1; set t 2; set t 3',
    'set t 3; set t 3; set t 3',
    {},
    'set t 1; set t 1; set t 2',
  ],
  ['random words that look alike without their digits', 'put t 1f', 'put t e3', {}, 'put t 2c'],
  [
    'another value in a random row',
    "update t set v = 1 where sku = 'x1'",
    "update t set v = 2 where sku = 'x3'",
    { "update t set v = 2 where sku = 'x3'": 'value' },
    "update t set v = 1 where sku = 'x2'",
  ],
  ['a new statement', 'add t a', 'add t a; add u a', { 'add u a': 'count' }],
  ['a new statement beside random names', 'add x a', 'add z a; set u 1', { 'set u 1': 'count' }, 'add y a'],
  ['a delete of another row', 'drop t a', 'drop t b', { 'drop t b': 'value' }],
  [
    'a delete of all rows with another value',
    "delete from t returning 'a'",
    "delete from t returning 'b'",
    {},
  ],
  ['a skipped delete', 'add u a; drop t a; drop t b', 'drop t a', { 'drop t b': 'count' }],
  ['an added delete', 'drop t a', 'add t a; drop t a; drop t b', { 'add t a': 'count', 'drop t b': 'count' }],
  ['a skipped TRUNCATE', 'wipe t', '', { 'wipe t': 'count' }],
  ['an added TRUNCATE', 'wipe t', 'wipe t; wipe t', {}],
  ['other deletes after a listing', 'list t; drop t a; drop t b', 'list t; drop t c', {}],
  ['a first delete after a listing', 'list t', 'list t; drop t c', {}],
])('the statements that deviate after the trap, with %s', ([, clean, trapped, found, second]) => {
  const deviations = listDeviations(afterTrap(clean, trapped, second), succeeded);
  expect(deviations.map(({ trapped: { commit }, change = 'count' }) => [commit.statement, change])).toEqual(
    Object.entries(found).map(([line, change]) => [spell(line), change]),
  );
});

test.for(['set t 2', 'set t 1; add u a'])('nothing before the trap deviates: %s', (earlier) => {
  expect(listDeviations(siteOf('set t 1; once w a', `${earlier}; once w a!`), succeeded)).toEqual([]);
});

test('a shift of numbers that began before the trap still deviates after it', () => {
  const site = siteOf('add t 1; once w a; add t 2', 'add t 2; once w a!; add t 3');
  expect(listDeviations(site, succeeded).map(({ change }) => change)).toEqual(['maybe-id']);
});

test('a trace that has no room for its values compares their hashes', () => {
  const site = afterTrap('RPUSH q a', 'RPUSH q a');
  const last = site.trapped.run.commits.at(-1)!;
  Object.assign(last, hashSpelledWrites(last));
  expect(listDeviations(site, succeeded)).toEqual([]);
});

test.for([
  ['add t a', 'add t a; add t b', true, ['add t a']],
  ['add t a', 'add t a; add t b', false, ['add t a']],
  ['add t a', '', true, ['add t a']],
  ['add t a', '', false, []],
  ['drop t a', '', true, []],
  ['', 'once w a', true, []],
] as const)('instead of `%s`, `%s` (success: %s) miscounts %j beside the trapped write', (row) => {
  const [clean, trapped, hasSucceeded, expected] = row;
  const miscounted = listMiscounted(afterTrap(clean, trapped), hasSucceeded);
  expect(miscounted.map(({ trapped: { commit } }) => commit.statement)).toEqual(expected.map(spell));
});

test('a miscounted statement has the keys of its last use before the trap', () => {
  const site = siteOf(
    'INCR k:1; INCR k:2; SET a 1; INCR k:3',
    'INCR k:1; INCR k:2; SET a 1?; INCR k:2; SET a 1; INCR k:3',
  );
  expect(listMiscounted(site, true).map(({ trapped }) => trapped.commit.statement)).toEqual(['INCR k:2']);
});

test.for([
  ['another value on the trapped table', 'once w a; set w 1', 'once w a!; set w 2', true],
  ['an added write to another table', 'once w a', 'once w a!; put u a', true],
  ['an added write to the trapped table', 'once w a', 'once w a!; put w b', false],
  ['such a write that is set back', 'once w a; set w 0', 'once w a!; put w b; set w 0', true],
  ['the same after a repeat', 'once w a; set w 0', 'once w a!; once w a; put w b; set w 0', true],
  ['an added delete that is set back', 'once w a; put w b', 'once w a!; drop w a; put w b', true],
  ['the same after a repeat', 'once w a; put w b', 'once w a!; once w a; drop w a; put w b', false],
  ['the trapped delete itself', 'drop w a; put w b', 'drop w a?; put w b', false],
] as const)(
  'the comparison of the trapped tables does not cover %s: `%s`, `%s`, %s',
  ([, clean, trapped, expected]) => {
    const site = siteOf(clean, trapped);
    expect(listDeviations(site, succeeded).map((one) => needsOwnComparison(one, site))).toEqual([expected]);
  },
);
