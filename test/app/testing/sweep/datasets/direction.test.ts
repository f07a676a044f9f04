import { expect, test } from 'vitest';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { weighCommits } from '../../../../../src/app/testing/sweep/datasets/direction.ts';
import { traceOf } from '../traces/script.ts';
import { commits, data, hash, learn, list, table, text, trapped } from './builders.ts';

test.for([
  ['a b', 'a b', 'a b', null],
  ['a b', 'a b', 'a b c', null],
  ['a b', 'a b', 'a a b', 'more'],
  ['a b', 'a b', 'a', 'less'],
  ['a b', 'a b', 'a a', undefined],
  ['a b', 'a b b', 'a b b b', undefined],
  ['a b', 'a b b', 'a a', 'more'],
] as const)(
  'after the clean runs `%s` and `%s`, the commits `%s` show: %s',
  ([first, second, found, expected]) => {
    expect(weighCommits([commits(first), commits(second)], commits(found))).toBe(expected);
  },
);

test('commits show nothing without those of the clean runs', () => {
  expect(weighCommits([], commits('a'))).toBeUndefined();
});

const key = (value: string | null): Dataset => (value === null ? data() : data(text('k', value)));

test.for([
  [null, '5', '7', 'lose-reply', 'twice'],
  [null, '5', '7', 'lose-request', 'absent'],
  ['100', '70', '60', 'lose-reply', 'twice'],
  ['100', '70', '60', 'lose-request', 'differs'],
  ['100', '70', '80', 'lose-request', 'absent'],
  ['5', '5', '6', 'lose-reply', 'differs'],
  ['5', '5', '6', 'repeated', 'twice'],
  [null, '5', '', 'repeated', 'differs'],
  [null, '[5,1]', '[6,1]', 'repeated', 'differs'],
  ['new', 'paid', 'void', 'lose-request', 'absent'],
  ['new', 'paid', 'void', 'lose-reply', 'differs'],
  ['new', 'paid', 'void', 'repeated', 'differs'],
  ['new', 'paid', 'new', 'repeated', 'differs'],
  ['new', 'paid', 'new', 'usual', 'absent'],
  ['v1', 'v2', 'v3', 'repeated', 'twice'],
  ['v1', 'v2', 'v3', 'lose-reply', 'differs'],
  ['v1', 'v2', 'v3', 'usual', 'differs'],
  [null, 'v2', 'v3', 'repeated', 'differs'],
  [null, 'x', null, 'repeated', 'differs'],
  ['x', null, 'x', 'lose-reply', 'absent'],
  [null, 'ab', 'abab', 'lose-reply', 'twice'],
  [null, 'ab', 'abc', 'lose-reply', 'differs'],
  [null, 'ab', 'ab,', 'lose-reply', 'differs'],
  [null, 'ab', 'acb', 'lose-reply', 'differs'],
  [null, 'ab', 'aac', 'lose-reply', 'differs'],
  [null, 'abab', 'bab', 'lose-reply', 'differs'],
  [null, '["a","b"]', '["a","b","b"]', 'lose-reply', 'twice'],
  [null, '["a","b"]', '["a","b","c"]', 'lose-reply', 'differs'],
  [null, '["a","b"]', '["a","a"]', 'lose-reply', 'differs'],
  [null, '["a","b"]', '["aa"]', 'lose-reply', 'differs'],
  [null, '["a"]', '["aa","b"]', 'lose-reply', 'differs'],
] as const)('from %j, a clean run leaves %j, so %j with the evidence "%s" is: %s', (row) => {
  const [start, clean, found, evidence, verdict] = row;
  const runs = learn(key(clean), { start: key(start), made: 'a b' });
  expect(runs.compare(key(found), ...trapped[evidence]).verdict).toBe(verdict);
});

const q = (...members: string[]) => data(list('q', ...members));
const h = (fields: Record<string, string>) => data(hash('h', fields));
const rows = (...values: string[]) => data(table('t', 'v', ...values.map((value) => [value])));

test.for([
  ['an old member is gone, and the clean run pops none', q('a', 'b'), q('a', 'b'), q('b'), 'differs'],
  ['an old member is gone, and the clean run pushes', q('a'), q('a', 'b'), q('b'), 'differs'],
  [
    'a field has moved that the clean run leaves alone',
    h({ a: 'v1' }),
    h({ a: 'v1', b: 'x' }),
    h({ a: 'v2', b: 'x' }),
    'differs',
  ],
  [
    'one of several rows without a key has moved',
    rows('v1', 'w'),
    rows('v2', 'x'),
    rows('v3', 'x'),
    'differs',
  ],
  ['a new counter is at 1', data(), h({ n: '1' }), h({ n: '2', stalls: '1' }), 'differs'],
  ['a new field has another number', data(), h({ n: '1' }), h({ n: '2', total: '5' }), 'twice'],
  ['an old counter has risen to 1', data(), h({ n: '0' }), h({ n: '1' }), 'twice'],
  ['a version has fallen', data(), h({ version: '2' }), h({ version: '1' }), 'twice'],
] as const)('whether a repeated commit has written twice if %s', ([, start, clean, found, verdict]) => {
  expect(learn(clean, { start, made: 'a b' }).compare(found, ...trapped.repeated).verdict).toBe(verdict);
});

/** Compares a run with other commits, in which only the table `orders` differs. */
function judgeOrders(usual: string, script: string, clean: number[], found: number[], database?: string) {
  const orders = database === undefined ? 'orders' : `${database}.orders`;
  const run = (values: number[]) =>
    data(table(orders, 'n', ...values.map((n) => [n])), table(orders.replace('orders', 'locks'), 'v'));
  const [made, own] = [usual, script].map((one) => ({
    ...traceOf(one),
    commits: traceOf(one).commits.map((commit) => ({ ...commit, ...(database && { database }) })),
  }));
  const runs = new CleanRuns({
    start: run(clean),
    ends: [run(clean), run(clean)],
    commits: [made!, made!],
    ignore: [],
  });
  return runs.compare(run(found), 'lose-reply', own).verdict;
}

test.for([
  ['set orders 1', 'twice'],
  ['set locks 1', 'differs'],
  ['set orders_2027 1', 'twice'],
  ['set locks_2027 1', 'differs'],
  ['set rest 1', 'twice'],
] as const)('a repeated `%s` and a higher number in orders give: %s', ([write, verdict]) => {
  expect(judgeOrders(write, `${write}; ${write}`, [1], [2])).toBe(verdict);
});

test('neither a usual nor a new statement explains a higher number, nor a table with its database', () => {
  expect(judgeOrders('set locks 1; set orders 1', 'set locks 1; set locks 1; set orders 1', [1], [2])).toBe(
    'differs',
  );
  expect(judgeOrders('set locks 1', 'set locks 1; set locks 1; set orders 1', [1], [2])).toBe('differs');
  expect(judgeOrders('set locks 1', 'set locks 1; set locks 1', [1], [2], 'shop')).toBe('differs');
});

test.for([
  ['set orders 1', [2], 'absent'],
  ['set locks 1', [2], 'differs'],
  ['SET a 1', [2], 'differs'],
  ['FLUSHDB', [2], 'absent'],
  ['do work -> locks', [2], 'absent'],
  ['do work -> locks', [1, 2], 'differs'],
] as const)('without the commit `%s`, the orders %j in place of [1] give: %s', ([write, found, verdict]) => {
  expect(judgeOrders(write, '', [1], [...found])).toBe(verdict);
});

test.for([
  ['SET k 1', key('x'), 'absent'],
  ['SET k 1; BZPOPMIN q 1', key('x'), 'absent'],
  ['set t 1; BZPOPMIN q 1', data(table('t', 'v'), text('k', 'x')), 'differs'],
] as const)('without the commits `%s`, an unexpected key gives $2', ([script, found, verdict]) => {
  const [empty, made] = [data(table('t', 'v')), traceOf(script)];
  const runs = new CleanRuns({ start: empty, ends: [empty, empty], commits: [made, made], ignore: [] });
  expect(runs.compare(found, 'lose-request', traceOf('')).verdict).toBe(verdict);
});

test('without a commit on another table, the data alone may show that a write is absent', () => {
  const run = (...values: string[]) => data(table('locks', 'v'), ...rows(...values).tables);
  const made = traceOf('set locks 1');
  const runs = new CleanRuns({ start: run(), ends: [run('a'), run('a')], commits: [made, made], ignore: [] });
  expect(runs.compare(run(), 'lose-request', traceOf('')).verdict).toBe('absent');
});
