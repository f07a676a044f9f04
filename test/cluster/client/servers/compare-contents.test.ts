import { expect, test } from 'vitest';
import { compareContents } from '../../../../src/cluster/client/servers/compare-contents.ts';
import { diffTables } from '../../../../src/cluster/client/diff-tables.ts';
import type { EngineContents } from '../../../../src/cluster/servers/driver.ts';
import { nameValues } from '../../../../src/replication/sql/values.ts';
import { fc } from '../../../support/property.ts';
import { packSmall } from '../../../support/small-pages.ts';

const empty: EngineContents = { point: null, pairs: [], tables: [] };

test('a value that cannot be read is in doubt, and its absence is a difference', () => {
  const full = { ...empty, pairs: [['v', '(vectorset)']] as const, unread: [{ name: 'v', reason: 'why' }] };
  expect(compareContents(full, { ...full })).toEqual({
    keys: [],
    tables: [],
    doubt: 'replab cannot compare v: why',
  });
  expect(compareContents(full, empty).keys).toMatchObject([{ key: 'v', node: null }]);
});

test('keys and rows that only one server refuses are no difference', () => {
  const shape = { name: 't', columns: ['v'], key: [] };
  const full = { ...empty, pairs: [['k', '1']] as const, tables: [{ ...shape, rows: [[1]] }] };
  const unread = [
    { name: 'k', keys: 'k', reason: 'denied' },
    { name: 't', table: 't', reason: 'denied' },
  ];
  expect(compareContents(full, { ...empty, tables: [{ ...shape, rows: [] }], unread })).toEqual({
    keys: [],
    tables: [],
    doubt: 'replab cannot compare k, t: denied',
  });
});

test('two texts of a view are a difference only within one version', () => {
  const against = (dialect: string) =>
    compareContents(
      { ...empty, objects: ['view v 1'], dialect: '15' },
      { ...empty, objects: ['view v 2'], dialect },
    );
  expect(against('15').tables).toHaveLength(2);
  expect(against('18')).toMatchObject({ tables: [], doubt: expect.stringContaining('view v') });
});

test('a comparison of pages finds the same as one of all rows', async () => {
  const cell = fc.constantFrom(1, 2, '1', null, { real: '1' });
  const rows = fc.array(fc.record({ id: fc.nat(30), a: cell, b: cell }), { size: 'medium' });
  const side = fc.record({
    columns: fc.constantFrom(['id', 'a'], ['id', 'a', 'b'], ['b', 'a', 'id']),
    key: fc.constantFrom([], ['id']),
    deleted: fc.array(fc.nat(30)),
    added: rows.map((all) => all.slice(0, 3)),
  });
  await fc.assert(
    fc.property(rows, fc.tuple(side, side), (shared, sides) => {
      const tables = sides.map(({ columns, key, deleted, added }) => {
        const all = [...shared.filter((_, at) => !deleted.includes(at)), ...added];
        const kept = key.length === 0 ? all : [...new Map(all.map((row) => [row.id, row])).values()];
        return { name: 't', columns, key, rows: kept.map((row) => columns.map((name) => row[name])) };
      });
      const paged = tables.map((one) => ({ ...empty, tables: [{ ...one, rows: packSmall(one.rows) }] }));
      const whole = tables.map((one) => ({
        objects: [],
        tables: [{ ...one, rows: one.rows.map((row) => nameValues(one.columns, row)) }],
      }));
      expect(compareContents(paged[0]!, paged[1]!).tables).toEqual(diffTables(whole[0]!, whole[1]!));
    }),
    { numRuns: 40 },
  );
});

test.each([[['id']], [[]]])(
  'a limit keeps the first differences and their number, with the key %j',
  (key) => {
    // So many rows differ that the comparison takes several batches.
    const tables = [7, 11].map((gap) => {
      const ids = Array.from({ length: 24_000 }, (_, id) => id).filter((id) => id % gap !== 0);
      return { name: 't', columns: ['id', 'v'], key, rows: ids.map((id) => [id, id % 10 === 0 ? 0 : gap]) };
    });
    const [reference, node] = tables.map((one) => ({
      objects: [],
      tables: [{ ...one, rows: one.rows.map((row) => nameValues(one.columns, row)) }],
    }));
    const all = diffTables(reference!, node!);
    for (const limit of [0, 20])
      expect(
        compareContents({ ...empty, tables: [tables[0]!] }, { ...empty, tables: [tables[1]!] }, limit),
      ).toMatchObject({
        tables: all.slice(0, limit),
        omitted: all.length - limit,
      });
  },
);

test('rows with a generated key compare like rows without a key', () => {
  const holding = (...rows: number[][]) => ({
    ...empty,
    tables: [{ name: 't', columns: ['v'], key: ['g'], rows }],
  });
  expect(compareContents(holding([2], [1], [3]), holding([3])).tables).toMatchObject([
    { kind: 'missing-row', key: null, reference: { v: 1 } },
    { kind: 'missing-row', key: null, reference: { v: 2 } },
  ]);
});
