import { expect, test } from 'vitest';
import { MeshObserver } from '../../../../src/replication/multi-leader/servers/observer.ts';
import { measureLack, type MeshRules } from '../../../../src/replication/multi-leader/servers/round.ts';
import type { MeshSource, MeshStatus } from '../../../../src/replication/multi-leader/servers/status.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';

const members = ['n1', 'n2', 'n3'];

/** How each server differs from a healthy one, which has two writes of each origin. Null: it is down. */
type Differences = Readonly<Record<string, Partial<MeshStatus> | null>>;

function source(node: string, more: Partial<MeshSource> = {}): MeshSource {
  return { node, isHeard: true, halt: null, ...more };
}

function describeServer(id: string, difference: Differences[string] = {}) {
  const others = members.filter((member) => member !== id);
  const status = {
    written: 2,
    applied: Object.fromEntries(others.map((other) => [other, 2])),
    sources: others.map((other) => source(other)),
    conflicts: null,
    digest: 'same',
    keys: 0,
    suspects: [],
    stopped: null,
    pending: 0,
    ...difference,
  };
  return {
    id,
    disk: 1,
    state: 'running' as const,
    replicas: difference && [status],
    atMs: [0],
    isAudited: true,
  };
}

function createObserver(options: ModeOptions = {}, rules: Partial<MeshRules> = {}): MeshObserver {
  return new MeshObserver({ shards: 1, options, replaced: [] }, { unit: 'transaction', ...rules });
}

function report(differences: Differences, options?: ModeOptions, rules?: Partial<MeshRules>) {
  return createObserver(options, rules).report(members.map((id) => describeServer(id, differences[id])));
}

const halted = (node: string, more = {}) => source(node, { isHeard: false, halt: 'duplicate key', ...more });
const deaf = { sources: [source('n1', { isHeard: false }), source('n3', { isHeard: false })] };

test('healthy servers all lead, and have nothing to report', () => {
  const { summary, notes, cluster, shards } = report({}, { topology: 'circular' });
  expect([summary, notes.filter(({ isRoutine }) => !isRoutine)]).toEqual([
    '3 leaders; all nodes have the same data',
    [],
  ]);
  expect(Object.keys(cluster)).toEqual(['regions', 'origins', 'unit']);
  expect(cluster['regions']).toContainEqual({
    name: 'n2',
    nodes: ['n2'],
    leader: 'n2',
    offline: false,
    sendsTo: ['n3'],
    reaches: ['n1', 'n3'],
  });
  expect(shards[0]).toMatchObject({
    findings: [],
    missing: null,
    writes: 6,
    replicas: { n2: { troubles: [], suspects: [], sendsTo: ['n3'], conflicts: null } },
  });
});

test('positions in bytes count no writes', () => {
  expect(report({}, {}, { unit: 'byte' }).shards[0]!.writes).toBeNull();
});

test.for<readonly [summary: string, Differences, ModeOptions?]>([
  ['n2 lacks 1 transaction', { n2: { applied: { n1: 1, n3: 2 } } }],
  ['n2 lacks 4 transactions (offline: n2)', { n2: { applied: {} } }, { offline: 'n2' }],
  ['n3 has yet to check its data', { n3: { digest: null } }],
])('the summary says: %s', ([summary, differences, options]) => {
  expect(report(differences, options).summary).toBe(`3 leaders; ${summary}`);
});

test('a server never lacks its own writes', () => {
  expect(measureLack('n1', { n1: 1, n2: 1 }, { n1: 5, n2: 3 })).toBe(2);
});

test.for<readonly [findings: readonly string[], Differences, ModeOptions?]>([
  [['no node answers: no write succeeds'], { n1: null, n2: null, n3: null }],
  [
    ['n1 halted at a transaction from n2: duplicate key > skip n1', 'n2 halted at a transaction from n1'],
    { n1: { sources: [source('n3'), halted('n2')] }, n2: { sources: [halted('n1', { needsSkip: false })] } },
  ],
  [
    ['diverged: n1 and n3 have received the same writes, but have different data > diff'],
    { n3: { digest: 'other' } },
  ],
  [
    ['n2 is offline > online n2', 'the topology has no path from n1 to n3 > topology'],
    {},
    { topology: 'circular', offline: 'n2' },
  ],
  [['n2 does not hear n1'], { n2: deaf, n3: null }],
])('the findings and their remedies are %j', ([findings, differences, options]) => {
  const found = report(differences, options).shards[0]!.findings.map(({ node, text, next }) => [
    node,
    text,
    next && `> ${next}`,
  ]);
  expect(found.map((words) => words.filter(Boolean).join(' '))).toEqual(findings);
});

test.for<readonly [missing: string | null, Differences, ModeOptions?]>([
  ['waiting for an answer of n3', { n3: null }],
  ['waiting for n2 to hear n1', { n2: deaf }],
  ['waiting for n2 to hear n3', { n2: { sources: [source('n1')] } }],
  [null, { n2: { sources: [source('n1')] } }, { topology: 'circular' }],
  [null, { n2: { sources: [] } }, { offline: 'n2' }],
])('servers are ready once each hears its sources: %s (%#)', ([missing, differences, options]) => {
  expect(report(differences, options).shards[0]!.missing).toBe(missing);
});

test('a halt is a trouble, and no reason to suspect the source', () => {
  const n2 = {
    sources: [halted('n1'), source('n3', { isHeard: false })],
    conflicts: { insert: 1, update: 2 },
  };
  expect(report({ n2 }, { offline: 'n2' }).shards[0]!.replicas['n2']).toMatchObject({
    troubles: ['halted', 'offline'],
    suspects: ['n3'],
    sendsTo: [],
    conflicts: 3,
  });
});

test('servers with revisions are compared in one database, and each counts the writes of all', () => {
  const server = (unreplicated: readonly string[], siblings: number) => ({
    held: { database: 'main', unreplicated, keys: new Map() },
    applied: {},
    conflicts: { siblings },
  });
  const { summary, notes, cluster, shards } = report(
    { n1: server(['b'], 0), n2: server(['a', 'b'], 2), n3: server([], 1) },
    {},
    { unit: 'key', keepsRevisions: true },
  );
  expect(summary).toBe('3 leaders; all nodes have the same data in the database main');
  expect(notes).toEqual([
    { text: 'only the database main replicates and is compared, not a b' },
    { text: 'at least 2 keys have siblings' },
  ]);
  expect([cluster['database'], shards[0]!.writes]).toEqual(['main', 2]);
});

test('servers move while their contents differ from those of the round before', () => {
  const observer = createObserver();
  const movesAt = (digest: string): boolean => {
    const { replicas, ...node } = describeServer('n1', { digest });
    observer.note([{ ...node, replicas: replicas! }]);
    return observer.isMoving();
  };
  expect(['a', 'a', 'b'].map(movesAt)).toEqual([true, false, true]);
});

test('a server with revisions is behind by keys, and not by positions', () => {
  const keys = new Map([['x', { revs: ['1-a'], replaces: [] }]]);
  const ahead = { held: { database: 'main', unreplicated: [], keys } };
  const n3 = { held: { ...ahead.held, keys: new Map() }, digest: 'other' };
  const { summary } = report({ n1: ahead, n2: ahead, n3 }, {}, { unit: 'key', keepsRevisions: true });
  expect(summary).toBe('3 leaders; n3 lacks 1 key');
});
