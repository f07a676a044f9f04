import { expect, test } from 'vitest';
import { findCostlyNames, mayRunLong } from '../../../src/replication/sql/cost.ts';

const noNames = findCostlyNames([]);

/** `head`, filled up with a sum to this many tokens. `head` has `own` tokens, and ends in an operand. */
function withTokens(count: number, head: string, own: number): string {
  return head + ' +'.repeat(count - own - 1) + ' 1';
}

function trigger(table: string, body: string) {
  return { type: 'trigger', table, create: `create trigger x after insert on ${table} begin ${body}; end` };
}

test.for([
  ['plain', 'insert into t values (1)', false],
  ['with a costly function', `insert into t values (json('1'))`, true],
  ['with a scan', 'delete from t', true],
  ['on a table with a trigger', 'insert into watched values (1)', true],
  ['of 400 tokens', withTokens(397, 'select 1', 2), false],
  ['of 401 tokens', withTokens(398, 'select 1', 2), true],
] as const)('a trigger that is %s makes only writes costly, if anything', ([, body, isCostly]) => {
  const names = findCostlyNames([
    { type: 'table', table: 't', create: 'create table t (a)' },
    trigger('watched', body),
  ]);
  expect(names).toEqual({ always: new Set(), inWrites: new Set(isCostly ? ['watched'] : []) });
});

test('a view is always costly, and so is a table with a costly expression', () => {
  const { always } = findCostlyNames([
    { type: 'view', table: 'v', create: 'create view v as select 1' },
    { type: 'table', table: 'padded', create: 'create table padded (a check (zeroblob(a)))' },
  ]);
  expect([...always]).toEqual(['v', 'padded']);
});

test.for([
  ['scans', (count: number) => 'delete from t;'.repeat(count), 8],
  ['tokens in scans', (count: number) => withTokens(count, 'update t set a = 1', 6), 400],
  // The empty list of parameters counts as two characters.
  ['characters with a scan', (count: number) => 'delete from t'.padEnd(count - 2), 4096],
] as const)('a request may run long above its limit of %s', ([, requestWith, limit]) => {
  expect([limit, limit + 1].map((count) => mayRunLong({ sql: requestWith(count) }, noNames))).toEqual([
    false,
    true,
  ]);
});

test.for([
  ['create view v as select 1 from t, u', false],
  ['drop view v; select 1', false],
  ['create table u (a); select 1', false],
  ['create table u (a, b as (a))', true],
  ['select trim, format from t', false],
  ['select trim(a) from t', true],
  ['update t set a = 1, b = 2', false],
  ['select a from t where a in u', true],
] as const)('whether %s may run long: %s', ([sql, expected]) => {
  expect(mayRunLong({ sql }, noNames)).toBe(expected);
});
