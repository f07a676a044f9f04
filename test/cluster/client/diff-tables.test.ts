import { expect, test } from 'vitest';
import { diffTables } from '../../../src/cluster/client/diff-tables.ts';
import type { Row } from '../../../src/replication/log/entry.ts';

function oneTable(key: readonly string[], rows: readonly Row[]) {
  return { tables: [{ name: 't', columns: Object.keys(rows[0]!), key, rows }], objects: [] };
}

test('the type and the case of a value count', () => {
  const values = [1, { real: '1' }, '1', 'a', 'A', null];
  for (const a of values)
    for (const b of values) {
      const found = diffTables(oneTable(['id'], [{ id: 1, v: a }]), oneTable(['id'], [{ id: 1, v: b }]));
      const differs = { kind: 'values', key: { id: 1 }, columns: ['v'], reference: { v: a }, node: { v: b } };
      expect(found).toMatchObject(a === b ? [] : [differs]);
    }
});

test('without a key, the number of equal rows counts, and their order does not', () => {
  const [one, two] = [{ v: 1 }, { v: 2 }];
  expect(diffTables(oneTable([], [one, two]), oneTable([], [two, one]))).toEqual([]);
  expect(diffTables(oneTable([], [one, one, two]), oneTable([], [one, two, two]))).toMatchObject([
    { kind: 'missing-row', key: null, reference: one, node: null },
    { kind: 'extra-row', key: null, reference: null, node: two },
  ]);
});

test('tables, columns, keys and other objects of the schema count', () => {
  const reference = { ...oneTable(['id'], [{ id: 1, v: 1 }]), objects: ['index i'] };
  const kindsAgainst = (node: Parameters<typeof diffTables>[1]) =>
    diffTables(reference, node).map(({ kind }) => kind);
  expect(kindsAgainst({ tables: [], objects: ['index i', 'view w'] })).toEqual([
    'missing-table',
    'extra-object',
  ]);
  expect(kindsAgainst(oneTable([], [{ id: 1 }]))).toEqual([
    'missing-object',
    'missing-column',
    'primary-key',
  ]);
});
