import { expect, test } from 'vitest';
import { countAtErasure } from '../../../../../src/app/testing/sweep/traces/erasure-counts.ts';
import { listErasures } from '../../../../../src/app/testing/sweep/traces/erasures.ts';
import { listPositions } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { siteOf, spell, succeeded, traceOf } from './script.ts';

const listAfterFirst = (script: string) => listErasures(listPositions(traceOf(script), 'commit')[0]!);

test.for([
  ['add t a; wipe u; set t b', []],
  ['add t a; wipe t; clear t', ['wipe t']],
  ['add t a; wipe t; put t b; clear t', ['wipe t', 'clear t']],
  ['add t a; wipe t; put u b; clear t', ['wipe t']],
  ['add t a; wipe t; create table u (v int); clear t', ['wipe t']],
  ['add t a; call t', ['call t']],
  ['add t a; drop table t', ['drop table t']],
  ['add t a; drop table u', []],
  ['add t a; create table u (v int) & select set_up()', []],
  ['drop t a; drop t b', []],
  ['SET a 1; EVAL s 0', ['EVAL s 0']],
  ['SET a 1; EVAL s 1 a', []],
] as const)('in `%s`, the first write may be erased by %j', ([script, erasers]) => {
  expect(listAfterFirst(script).map(({ commit }) => commit.statement)).toEqual(erasers.map(spell));
});

test.for([
  ['add t a; @; wipe t', true],
  ['add t a; @wipe t', true],
  ['add t a; @; add u a; wipe t', true],
  ['@add t a; wipe t', false],
  ['add t a; @; set t b; wipe t', false],
  ['add t a; wipe t; @', false],
] as const)('in `%s`, the snapshot shows the data just before the erasure: %s', ([script, expected]) => {
  expect(listAfterFirst(script)[0]!.before !== undefined).toBe(expected);
});

const [once, twoTests] = ['add t a; wipe t', 'add t a; wipe t; add t b; wipe t'];

// `uses`: the commits of the trapped statement before the erasure that is paired with one of the clean runs.
test.for<[clean: string, trapped: string, uses: number | null, signs: string, hasSucceeded?: boolean]>([
  [once, 'add t a!; wipe t', 1, ''],
  [once, 'add t a!; clear t', 1, ''],
  [once, 'add t a!', null, ''],
  [once, 'add t a!; wipe t; add t a', 1, ''],
  [once, 'add t a!; add t a; wipe t', 2, 'repeats isEvident'],
  [once, 'add t a!; add t a', null, 'repeats isEvident'],
  [once, 'add t a!; add t a', 2, 'repeats isEvident', false],
  [once, 'add t a!; add t a; wipe t; add t a; wipe t', 2, 'repeats'],
  [once, 'add t a!; wipe t; add t a; wipe t', 2, 'repeats'],
  [once, 'add t a!; add t a; clear t; add t a; wipe t', 3, 'repeats'],
  [once, 'add t a?; wipe t', 0, 'lacks isEvident'],
  [once, 'add t a?; wipe t', 0, '', false],
  ['put t a; wipe t', 'put t a!; put t a; wipe t', 2, 'repeats'],
  ['BZPOPMIN q 1; FLUSHDB', 'BZPOPMIN q 1?; FLUSHDB', 0, ''],
  ['EVAL s 1 a; FLUSHDB', 'EVAL s 1 a?; FLUSHDB', 0, 'lacks'],
  [twoTests, 'add t a!; add t b; wipe t; wipe t', 2, ''],
  [twoTests, 'add t a!; add t b; wipe t; wipe t', 2, 'repeats isEvident', false],
  [twoTests, 'add t a!; wipe t; add t b; add t b; wipe t', 3, 'repeats isEvident'],
  [twoTests, 'add t a?; add t b; wipe t', null, 'lacks isEvident'],
  ['SET c 1 EX 9; DEL c', 'SET c 1 EX 9?; DEL c', 0, 'lacks'],
  ['SET c 1 EX 9; DEL c', 'SET c 1 EX 9!; SET c 1 EX 9', null, 'repeats'],
  ['add t a; copy u a; wipe t', 'add t a?; copy u a; wipe t', 0, 'lacks isEvident'],
])('instead of `%s`, `%s` has %s uses before its erasure, and the signs "%s"', (row) => {
  const [clean, trapped, uses, signs, hasSucceeded = true] = row;
  const counts = countAtErasure(siteOf(clean, trapped), { ...succeeded, hasSucceeded })!;
  expect(counts.pair?.trapped.uses ?? null).toBe(uses);
  expect((['repeats', 'lacks', 'isEvident'] as const).filter((sign) => counts[sign]).join(' ')).toBe(signs);
});

test('there is nothing to count unless both clean runs erase the write', () => {
  expect(countAtErasure(siteOf(once, 'add t a!; wipe t', 'add t a'), succeeded)).toBeNull();
});

test.for([
  ['list t; drop t a; drop t b', [true, true]],
  ['list t; add u a; drop t a', [false, false]],
  ['list t; clear t', [false]],
  ['list u; drop t a', [false]],
  ['get t; drop t a', [false]],
  ['select v from t limit 1; drop t a', [false]],
  ['select count(*) from t; drop t a', [false]],
  ['sent copy u a; drop t a', [false]],
  ['KEYS *; DEL a', [true]],
  ['select 1; DEL a', [false]],
  ['GET a; DEL a', [false]],
] as const)(
  'the commits of `%s` delete what a listing of all rows or keys has found: %j',
  ([script, expected]) => {
    expect(traceOf(script).commits.map(({ followsListing = false }) => followsListing)).toEqual(expected);
  },
);

test('a trapped delete follows a listing, as its twin in the clean runs does', () => {
  expect(siteOf('list t; drop t a', 'list t; drop t a?').trapped.commit.followsListing).toBe(true);
});
