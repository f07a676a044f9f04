import { expect, test } from 'vitest';
import { dropOldValues, readLogFormat } from '../../../src/replication/log/log-kinds.ts';

test.for([
  { old: { a: 1, b: 2, c: 3 }, key: ['a', 'b'], kept: { a: 1, b: 2 } },
  { old: { a: 1, b: null, c: 3 }, key: ['a', 'b'], kept: { a: 1, b: null, c: 3 } },
  { old: { a: 1 }, key: [], kept: { a: 1 } },
  { old: null, key: ['a'], kept: null },
])('a trigger log keeps $kept of the old row $old with the key $key', ({ old, key, kept }) => {
  expect(dropOldValues({ table: 't', old, new: { a: 9 } }, key)).toEqual({
    table: 't',
    old: kept,
    new: { a: 9 },
  });
});

test('without options, a log is logical, in the order of execution, and has all tables', () => {
  const usual = {
    kind: 'logical',
    replacesValues: false,
    order: 'execution',
    pageSize: 4096,
    publication: null,
  };
  expect(readLogFormat({}, 'n1')).toEqual(usual);
});
