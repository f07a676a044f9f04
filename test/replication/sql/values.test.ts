import { expect, test } from 'vitest';
import { hash48 } from '../../../src/lib/hash.ts';
import { itemHash } from '../../../src/replication/sql/tables.ts';
import { isColumnValue, scalarValueOf } from '../../../src/replication/sql/values.ts';
import { rowHash } from '../../../src/replication/store/rows.ts';

test('a client may send text, finite numbers, null, and values that name their type', () => {
  const values = [
    'a',
    1.5,
    null,
    { integer: '-9223372036854775808' },
    { real: '1.5' },
    { real: 'Infinity' },
    { blob: 'MQ==' },
  ];
  expect(values.filter((value) => !isColumnValue(value))).toEqual([]);
});

test('a client may send no other value', () => {
  const values = [
    ...[
      Number.NaN,
      true,
      undefined,
      {},
      ['1'],
      { text: 'MQ==' },
      { integer: 1 },
      { integer: '1', real: '1' },
    ],
    ...['1.5', '9223372036854775808'].map((integer) => ({ integer })),
    ...[' ', 'x'].map((real) => ({ real })),
    { blob: 'M Q' },
  ];
  expect(values.filter(isColumnValue)).toEqual([]);
});

test.for([
  ['a', 'a'],
  [null, null],
  [1n, 1],
  [2n ** 53n, { integer: '9007199254740992' }],
  [0.5, 0.5],
  [1, { real: '1' }],
  [-0, { real: '-0' }],
  [Number.POSITIVE_INFINITY, { real: 'Infinity' }],
] as const)('the value %s of SQLite has the form %j', ([value, form]) => {
  expect(scalarValueOf(value)).toEqual(form);
});

test('the digest of a snapshot covers rows, pages and the names of objects, but no counters', () => {
  const items = [
    { table: 't', rowid: 7, row: { a: 1 } },
    { page: 2, bytes: 'MQ==' },
    { create: 'CREATE TABLE t (a)', name: 'table t' },
    { sequence: 't', last: 7 },
  ];
  expect(items.map(itemHash)).toEqual([rowHash('t', { a: 1 }), hash48('MQ==', 2), hash48('table t'), 0]);
});
