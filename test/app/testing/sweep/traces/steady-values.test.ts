import { expect, test } from 'vitest';
import type { RunFacts } from '../../../../../src/app/testing/sweep/traces/compare-before.ts';
import { prepareSteadyValues } from '../../../../../src/app/testing/sweep/traces/steady-values.ts';
import { data, table } from '../datasets/builders.ts';
import { commitOf, siteOf, succeeded } from './script.ts';

/** Whether it matters if the `#` of a statement is 7 or 8, after a trap at the first line of `script`. */
function countsNumber(line: string, script: string, facts: Partial<RunFacts> = {}, clean = script): boolean {
  const site = siteOf(clean, script.replace(/;|$/, '!$&'));
  const listSteady = prepareSteadyValues(site, { ...succeeded, ...facts });
  const [seven, eight] = ['7', '8'].map((number) =>
    listSteady({ ...site.trapped, commit: commitOf(line.replace('#', number)) }).join(),
  );
  return seven !== eight;
}

test.for([
  ['SET k 1', true],
  ['INCR k', false],
  ['EVAL s 1 k', false],
  ['set t 1', false],
] as const)(
  'after a trap at `%s`, no id has shifted, so each number of a command counts: %s',
  ([hit, expected]) => {
    expect(countsNumber('RPUSH q #', hit)).toBe(expected);
  },
);

test('a trap in the other store may shift ids, and so may the order of workers', () => {
  expect(countsNumber('RPUSH q #', 'SET k 1', { isStandIn: true })).toBe(false);
  expect(
    countsNumber('RPUSH q #', 'SET k 1; INCR n; INCR n; SET a 1', {}, 'SET k 1; INCR n; SET a 1; INCR n'),
  ).toBe(false);
});

const shop = data(table('users', 'id', [7], [8]), table('orders', 'buyer'));
const withData = { start: shop, end: shop };

test.for<[line: string, script: string, expected: boolean, facts?: Partial<RunFacts>]>([
  ['delete from t where id = #', 'set t 1', true],
  ['delete from t where sku = #', 'set t 1', true],
  ['delete from t where user_id = #', 'set t 1', false],
  ['delete from t where id = #', 'add t a', false],
  ['delete from t where id = #', 'call t', false],
  ['delete from users where id = #', 'add users a', true, withData],
  ['delete from users where id = #', 'add users a', true, { start: shop }],
  ['select close_order(v) where id = #', 'set t 1', false],
  ['update orders set buyer = #', 'set t 1', true],
  ['update orders set buyer = #', 'set t 1', false, withData],
  ['update t set v = #', 'set t 1', false, { ignore: ['t.v'] }],
  ["update t set note = 'order #'", 'set t 1', true],
  ["insert into t (note) values ('order #')", 'set t 1', false],
  ['insert into t (total) values (#)', 'set t 1', true],
  [`update t set doc = '{"total": #}'`, 'set t 1', true],
  [`update t set doc = '{"userId": #}'`, 'set t 1', false],
  ["update t set note = '# and more…'", 'set t 1', false],
])('the number in `%s` counts in a run with `%s`: %s', ([line, script, expected, facts]) => {
  expect(countsNumber(line, script, facts)).toBe(expected);
});
