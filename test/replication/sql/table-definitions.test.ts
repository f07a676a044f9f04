import { expect, test } from 'vitest';
import { hashDefinitions, listDefinitions } from '../../../src/replication/sql/table-definitions.ts';

const hash = (body: string) => hashDefinitions([{ name: 't', create: `CREATE TABLE t ${body}` }]);

test('a table falls into columns, constraints and options', () => {
  const create = `CREATE TABLE "(t" (a DECIMAL(9,2) DEFAULT 'X,)', "check", CHECK(a>=0)) STRICT, WITHOUT ROWID`;
  expect(listDefinitions({ name: '(t', create }).map(({ column, text }) => [column, text])).toEqual([
    ['a', "decimal (9, 2) default 'X,)'"],
    ['check', 'no type'],
    [null, 'check (a >= 0)'],
    [null, 'strict'],
    [null, 'without rowid'],
  ]);
});

test('types, defaults, constraints and options count', () => {
  const columns = ['', 'int', 'text', 'not null', 'unique', 'collate nocase', 'references u', ', w as (v)'];
  const defaults = ["'a'", "'A'", '"b"', '"B"'].map((value) => `default ${value}`);
  const bodies = [
    ...[...columns, ...defaults, 'check (v > 0)', 'check (v > 1)'].map((rest) => `(v ${rest})`),
    '(v int) strict',
  ];
  expect(new Set(bodies.map(hash)).size).toBe(bodies.length);
});

test('spelling does not count', () => {
  expect(hash('("v" INT /* why */ DEFAULT NULL CHECK([v]>0))')).toBe(
    hash('(\n  v int default null check (v > 0)\n)'),
  );
});

test.for([
  ['CHECK(t . a<>"Two Words"||"B")', 'check (t.a <> "two words" || b)'],
  ['TEXT DEFAULT Abc COLLATE NOCASE', 'text default Abc collate nocase'],
  ['DEFAULT "NULL"', 'default "NULL"'],
  ['DEFAULT CURRENT_TIME', 'default current_time'],
  ["CHECK(a IN('A' ,'b'))", "check (a in ('A', 'b'))"],
])('a column with %s is spelled %s', ([definition, text]) => {
  expect(listDefinitions({ name: 't', create: `CREATE TABLE t (a ${definition})` })).toEqual([
    { table: 't', column: 'a', text },
  ]);
});
