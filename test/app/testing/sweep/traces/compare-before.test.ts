import { expect, test } from 'vitest';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import {
  compareBefore,
  compareWithoutRandom,
  learnBeforeErasures,
} from '../../../../../src/app/testing/sweep/traces/compare-before.ts';
import { countAtErasure } from '../../../../../src/app/testing/sweep/traces/erasure-counts.ts';
import type { TrapSite } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { data, stamp, table, text } from '../datasets/builders.ts';
import { siteOf, succeeded, traceOf } from './script.ts';

const rows = (...values: string[]) => data(table('t', 'v', ...values.map((value) => [value])));
const keys = (all: Record<string, number | string>) =>
  data(...Object.entries(all).map(([name, value]) => text(name, value)));

function compare(site: TrapSite, start: Dataset = data()): string | undefined {
  const facts = { ...succeeded, start };
  const compared = compareWithoutRandom(site, countAtErasure(site, facts)!.pair!, facts);
  return compared ? [compared.verdict, ...compared.differences].join(' | ') : undefined;
}

const [seen, unseen] = [traceOf('add t a; @wipe t', rows('a')), traceOf('add t a; wipe t')];
const twice = traceOf('add t a!; add t a; @wipe t', rows('a', 'a'));

test('a comparison before an erasure needs a snapshot of each run', () => {
  expect(compare(siteOf(seen, twice))).toBe("twice | t has 2 rows; the clean run left 1; extra: v='a'");
  expect(compare(siteOf(unseen, twice, seen))).toBeUndefined();
  expect(compare(siteOf(seen, twice, unseen))).toBeUndefined();
  expect(compare(siteOf(seen, 'add t a!; add t a; wipe t'))).toBeUndefined();
});

test('no snapshot has the rows of a partition under its name', () => {
  const site = siteOf(traceOf('add p a; @wipe p', rows('a')), traceOf('add p a!; @wipe p', rows('a')));
  expect(compare(site)).toBeUndefined();
});

test('clean runs that differ in size before the erasure decide nothing', () => {
  const site = siteOf(seen, twice, traceOf('add t a; @wipe t', rows()));
  expect(
    compareBefore(site, countAtErasure(site, succeeded)!.pair!, { ...succeeded, start: rows() }),
  ).toMatchObject({
    verdict: 'unknown',
    isBlind: true,
  });
});

test.for([
  ['an earlier use', 'k:1', 'equal'],
  ['the trapped use', 'k:2', 'differs'],
  ['a later use', 'k:3', 'differs'],
  ['another statement', 'other', 'equal'],
  ['a use after the erasure', 'k:4', 'equal'],
] as const)('whether the key of %s counts before an erasure', ([, name, verdict]) => {
  const script = 'SET k:1 x; SET k:2 x!; SET k:3 x; SET other x; @FLUSHDB; SET k:4 x';
  const usual = { 'k:1': 'x', 'k:2': 'x', 'k:3': 'x', other: 'x' };
  const site = siteOf(
    traceOf(script.replace('!', ''), keys(usual)),
    traceOf(script, keys({ ...usual, [name]: 'y' })),
  );
  expect(compare(site)).toMatch(new RegExp(`^${verdict}`));
});

test.for([
  ['has not written', 'INCR k?; @DEL k', {}, 'absent | k is 5; the clean run left 6'],
  ['writes only later', 'INCR k?; @DEL k; SET k 1', {}, 'absent | k is 5; the clean run left 6'],
  [
    'has not written, but a snapshot has read',
    'INCR k?; @DEL k',
    { k: 5 },
    'absent | k is 5; the clean run left 6',
  ],
  ['has taken', 'INCR k?; GETDEL k; @DEL k', {}, 'absent | k does not exist; the clean run left 6'],
] as const)(
  'a snapshot reads only what is written: a key of the start that the run %s',
  ([, script, read, expected]) => {
    const site = siteOf(traceOf('INCR k; @DEL k', keys({ k: 6 })), traceOf(script, keys(read)));
    expect(compare(site, keys({ k: 5 }))).toBe(expected);
  },
);

test.for([
  ['differs between the clean runs', rows, 'add t a', 'wipe t', 'b', 'c', 'equal'],
  ['has long draws', rows, 'add t a', 'wipe t', '12345678', '87654321', 'differs'],
  ['is a time', rows, 'add t a', 'wipe t', stamp(0), stamp(1), 'differs'],
  ['differs on Redis', (v: string) => keys({ k: v }), 'SET k a', 'FLUSHDB', 'b', 'c', 'differs'],
] as const)('whether a field counts in one test if, in another, it %s', (row) => {
  const [, make, write, fixture, first, second, verdict] = row;
  const play = (trap: string, ...values: string[]) =>
    traceOf(`${write}${trap}; @${fixture}; ${write}; @${fixture}`, ...values.map((value) => make(value)));
  expect(compare(siteOf(play('', 'a', first), play('!', 'x', first), play('', 'a', second)))).toMatch(
    new RegExp(`^${verdict}`),
  );
});

test.for([
  ['a snapshot in both', seen, seen, 1],
  ['no snapshot in the first', unseen, seen, 0],
  ['no snapshot in the second', seen, unseen, 0],
  ['another number of erasures', seen, traceOf('add t a; @wipe t; add t a; wipe t', rows('a')), 0],
  ['another number of rows', seen, traceOf('add t a; @wipe t', rows()), 0],
] as const)('what the clean runs teach before their erasures, with %s', ([, first, second, length]) => {
  expect(learnBeforeErasures(siteOf(first, twice, second), { ...succeeded, start: data() }, 9)).toHaveLength(
    length,
  );
});
