import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { columnValueOf, iterateValues } from '../../../../src/node/store/sql/column-values.ts';
import { rowHash } from '../../../../src/replication/store/rows.ts';

test('each value keeps its type, and has one form', () => {
  const sql = new DatabaseSync(':memory:');
  const forms = [
    ['1', 1],
    ['1.0', { real: '1' }],
    ["'1'", '1'],
    ["x'31'", { blob: 'MQ==' }],
    ['null', null],
    ['0', 0],
    ['-0.0', { real: '-0' }],
    ['0.1', 0.1],
    ['-9007199254740991', -9007199254740991],
    ['9007199254740993', { integer: '9007199254740993' }],
    ['-9223372036854775808', { integer: '-9223372036854775808' }],
    ['1e300', { real: '1e+300' }],
    ['9e999', { real: 'Infinity' }],
    ["x''", { blob: '' }],
  ] as const;
  const [row] = iterateValues(sql.prepare(`select ${forms.map(([literal]) => literal).join()}`));
  const values = row!.map(columnValueOf);
  expect(values).toEqual(forms.map(([, form]) => form));
  expect(new Set(values.map((value) => rowHash('t', { value }))).size).toBe(forms.length);
});
