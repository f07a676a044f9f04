import { expect, test } from 'vitest';
import { defineMeshEngineMode } from '../../../../src/replication/multi-leader/servers/mode.ts';
import type { MeshRules } from '../../../../src/replication/multi-leader/servers/round.ts';
import { listMeshSources } from '../../../../src/replication/multi-leader/servers/topology.ts';

const members = ['n1', 'n2', 'n3'];
const modeOf = (rules: MeshRules) =>
  defineMeshEngineMode({ summary: '', options: [], operations: [], ...rules });
const withLogs = { unit: 'transaction' };
const withRevisions = { unit: 'key', keepsRevisions: true } as const;
const sources = [
  { node: 'n2', halt: null },
  { node: 'n3', halt: 'duplicate key' },
];

test.for([
  [
    withLogs,
    ['topology'],
    ['local'],
    ['SENDS TO', 'BEHIND', 'HALTED AT'],
    ['sendsTo', 'have', 'behind', 'sources'],
  ],
  [
    withRevisions,
    ['topology', 'offline'],
    ['client', 'context', 'local'],
    ['SENDS TO', 'BEHIND', 'CONFLICTS'],
    ['sendsTo', 'have', 'behind', 'conflicts'],
  ],
] as const)(
  'only servers with revisions go offline and take contexts, and they never halt: %j',
  ([rules, options, parts, titles, shown]) => {
    const { fields, accepted, ...mode } = modeOf(rules);
    expect([mode.options.map(({ name }) => name), accepted.parts]).toEqual([options, parts]);
    expect(fields.replica.flatMap(({ title }) => title ?? [])).toEqual(titles);
    expect(fields.replica.flatMap(({ name, cell }) => (cell === undefined ? [] : name))).toEqual(shown);
  },
);

test.for([
  [{}, null],
  [{ topology: 'n1:n2,n2:n1', offline: 'n3' }, null],
  [{ topology: 'star:eu' }, 'topology: "eu" is no node; use one of n1, n2, n3'],
  [{ offline: 'n4' }, 'offline: "n4" is no node; use one of n1, n2, n3'],
  [{ topology: 'n1:n2,n2:n2' }, 'topology: n2:n2 connects a node with itself'],
] as const)('the mistake in %j is %j', ([options, mistake]) => {
  expect(modeOf(withRevisions).findOptionsMistake(options, members)).toBe(mistake);
});

test.for([
  [{}, ['n2', 'n3']],
  [{ topology: 'circular' }, ['n3']],
  [{ offline: 'n2' }, ['n3']],
  [{ offline: 'n1' }, []],
] as const)('with %j, n1 copies from %j', ([options, nodes]) => {
  expect(listMeshSources('n1', { options, members })).toEqual(nodes);
});

test.for([
  ['transaction', 'behind', 0, '-'],
  ['transaction', 'behind', 12, { text: '12', paint: 'caution' }],
  ['byte', 'behind', 12, { text: '12 B', paint: 'caution' }],
  ['byte', 'sources', sources.slice(0, 1), '-'],
  ['byte', 'sources', sources, { text: 'n3', paint: 'bad' }],
] as const)('with positions in %ss, a table shows %s = %j as %j', ([unit, field, value, cell]) => {
  expect(
    modeOf({ unit }).fields.replica.find(({ name }) => name === field)!.cell!({ [field]: value }),
  ).toEqual(cell);
});

test('the picture notes that a server is offline, halted or behind', () => {
  const { sketch } = modeOf(withLogs).fields.picture;
  expect(sketch({ id: 'n1', behind: 0, sources: [] }, {})).toEqual({ isOffline: false, notes: [] });
  expect(sketch({ id: 'n1', behind: 1, sources }, { offline: 'n1' }).notes).toMatchObject([
    { text: 'offline' },
    { text: 'halted at n3' },
    { text: '1 behind' },
  ]);
});
