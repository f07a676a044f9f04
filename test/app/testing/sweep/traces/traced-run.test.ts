import { expect, test } from 'vitest';
import {
  findExactRetry,
  isCumulative,
  isNarrowEraser,
  locateTrap,
  onlyErases,
} from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { commitOf, siteOf, spell, traceOf } from './script.ts';

test.for([
  [
    'the same use of its statement',
    'add t a; add u b; add t c; add t d',
    'add t a; put w a; put w b; add t c!',
    'add t c',
  ],
  ['that use on the tables of another worker', 'add u a; add t b -> w1.t', 'add t b -> w2.t!', 'add t b'],
  [
    'the commit at its place, if its name is random',
    'add u a; add x b; add u c',
    'add u a; add y b?',
    'add x b',
  ],
  ['the last commit of a shorter run', 'add u a; add u b', 'add u a; add u b; add t c!', 'add u b'],
] as const)('in a clean run, a trap stands at %s', ([, clean, trapped, twin]) => {
  expect(siteOf(clean, trapped).clean[0].commit.statement).toBe(spell(twin));
});

test('a trace without a trap has no site', () => {
  const run = traceOf('add t a');
  expect(locateTrap(run, [run, run], true)).toBeNull();
});

test.for([
  ['add t a', 'add t a!; add t a', true],
  ['add t a', 'add t a!; add t b', false],
  ['add t a; add u a', 'add t a?; add u a; add t a', true],
  ['add t a; add t b', 'add t a!; add t b; add t a', true],
  ['add t a; add t b; add u a', 'add t a!; add t b; add t a', true],
  ['add t a; add t b; add t a', 'add t a!; add t b; add t a', false],
  ['add t a; add t b', 'add t a!; add t c; add t a', false],
] as const)('instead of `%s`, `%s` retries with the same values: %s', ([clean, trapped, expected]) => {
  expect(findExactRetry(siteOf(clean, trapped)) !== undefined).toBe(expected);
});

test.for([
  ['add t a', [isCumulative]],
  ['put t a', []],
  ['wipe t & add t a', []],
  ['wipe t', [onlyErases]],
  ['FLUSHDB', [onlyErases]],
  ['drop t a', [onlyErases, isNarrowEraser]],
  ['DEL a', [onlyErases, isNarrowEraser]],
] as const)(
  'the text of `%s` tells whether it accumulates, only erases, or chooses its rows',
  ([line, expected]) => {
    expect([isCumulative, onlyErases, isNarrowEraser].filter((holds) => holds(commitOf(line)))).toEqual(
      expected,
    );
  },
);

test('a commit whose statements are unknown is no erasure', () => {
  expect(onlyErases({ ...commitOf('wipe t'), writes: [] })).toBe(false);
});
