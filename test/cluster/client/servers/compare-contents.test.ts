import { expect, test } from 'vitest';
import { compareContents } from '../../../../src/cluster/client/servers/compare-contents.ts';
import type { EngineContents } from '../../../../src/cluster/servers/driver.ts';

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
