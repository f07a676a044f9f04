import { expect, test } from 'vitest';
import { joinDatasets } from '../../../../../src/model/dataset.ts';
import { CacheKeys } from '../../../../../src/app/testing/sweep/datasets/cache-keys.ts';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { commitOf } from '../traces/script.ts';
import { commits, data, expiring, learn, list, nowMs, table, text } from './builders.ts';

const price = text('c:1', 12);
const brief = { ...price, expiresAtMs: nowMs + 5000 };

test.for([
  ['an absent key', [price], [], 'a', 'equal'],
  ['an absent key with a short TTL', [brief], [], 'a', 'equal'],
  ['a stale value with a short TTL', [brief], [{ ...brief, ...text('c:1', 10) }], 'a', 'absent'],
  ['a lost invalidation with a short TTL', [], [brief], 'a', 'absent'],
  ['an absent list', [list('c:1', 'x', 'y')], [], 'a', 'equal'],
  ['a partial list', [list('c:1', 'x', 'y')], [list('c:1', 'x')], 'a', 'absent'],
  ['an absent list with a TTL', [expiring(list('c:1', 'x'), 60)], [], 'a', 'equal'],
  ['a list without its TTL', [expiring(list('c:1', 'x'), 60)], [list('c:1', 'x')], 'a', 'absent'],
  [
    'a partial list beside an absent one',
    [list('c:1', 'x', 'y'), list('c:2', 'z')],
    [list('c:1', 'x')],
    'a',
    'absent',
  ],
  ['a key under another id', [price], [text('c:2', 12)], 'a b b', 'differs'],
  ['an added member', [list('c:1', 'x')], [list('c:1', 'x', 'x')], 'a b b', 'twice'],
  ['a value that the retry has raised', [price], [text('c:1', 24)], 'a b b', 'twice'],
  ['a stale value', [price], [text('c:1', 10)], 'a', 'absent'],
  ['a lost invalidation', [], [price], 'a', 'absent'],
  ['a fill that only the retry makes', [price], [price, text('c:2', 5)], 'a b b', 'differs'],
  ['such a fill in place of an invalidation', [], [price], 'a c', 'differs'],
  ['an absent key outside the pattern', [text('lock', 1)], [], 'a', 'absent'],
  ['a table that matches the pattern', [table('carts', 'v', ['x'])], [table('carts', 'v')], 'a', 'absent'],
] as const)('--cache with %s', ([, clean, found, made, verdict]) => {
  const [end, usual] = [data(...clean), commits('a b')];
  const runs = new CleanRuns({
    start: data(),
    ends: [end, end],
    commits: [usual, usual],
    ignore: [],
    cache: ['c*'],
  });
  expect(runs.compare(data(...found), 'lose-request', commits(made)).verdict).toBe(verdict);
});

test('a short-lived key does not hide the table of its name', () => {
  const join = (...rows: string[][]) =>
    joinDatasets([
      data(table('orders', 'v', ...rows)),
      data({ ...text('orders', 1), expiresAtMs: nowMs + 5000 }),
    ]);
  expect(learn(join(['x'])).compare(join(['x'], ['x']), 'lose-reply', commits('a a')).verdict).toBe('twice');
});

test('a counter is no sequence just because a key is named after a row with that id', () => {
  const signUp = (n: number) =>
    data(table('users', 'id', [n]), text('seats', n), text(`profile:${n}`, 'ann'));
  expect(learn(signUp(1)).compare(signUp(2), 'lose-request', commits('a a')).verdict).toBe('twice');
});

test.for([
  ['SET c:1 x & DEL c:2', true],
  ['SET c:1 x & DEL k', false],
  ['DEL c:1 k', false],
  ['FLUSHDB', false],
  ['SET c:1 x -> t', false],
] as const)('`%s` writes only to the cache: %s', ([line, expected]) => {
  const cache = new CacheKeys(['c*']);
  expect(cache.hasCommit(commitOf(line))).toBe(expected);
  expect(cache.hasCommit({ ...commitOf(line), writes: [] })).toBe(false);
});

test('a pattern that matches no key is named', () => {
  expect(new CacheKeys(['c*', 'x*']).describeUnmatched(['c:1', 'k'])).toEqual([
    '--cache x* matches no key that a command of the clean run names.',
  ]);
});

test('a cache key of the start is compared, although it expires soon', () => {
  const [start, end] = [data(brief), data({ ...brief, ...text('c:1', 13) })];
  const runs = new CleanRuns({ start, ends: [end, end], ignore: [], cache: ['c*'] });
  expect(runs.compare(start, 'lose-request').verdict).toBe('absent');
});

test.for([
  ['a key', price, text('c:2', 5), 1],
  ['a list', list('c:1', 'x'), list('c:2', 'y'), 2],
] as const)(
  'beside a cache key with another id, a key may be absent, but no member of a list: %s',
  ([, clean, found, count]) => {
    const runs = new CleanRuns({
      start: data(),
      ends: [data(clean), data(clean)],
      ignore: [],
      cache: ['c*'],
    });
    expect(runs.compare(data(found), 'lose-request').count).toBe(count);
  },
);
