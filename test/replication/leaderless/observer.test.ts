import { describe, expect, test } from 'vitest';
import { firstLayout } from '../../../src/replication/layout.ts';
import { leaderless } from '../../../src/replication/leaderless/mode.ts';
import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { Pump } from './pump.ts';
import { threeNodes } from './solo.ts';
import { noHints, roundOf, statusOf } from './statuses.ts';

/** The judgement of an observer about the nodes that answer. */
function look(
  pump: Pump,
  options: Readonly<Record<string, string>> = {},
  silent: readonly NodeId[] = [],
  unaudited: readonly NodeId[] = [],
) {
  const observer = leaderless.observe({ shards: 1, options, replaced: [] });
  const nodes = pump.members.map((id) => ({
    id,
    disk: diskOf(id),
    state: 'running' as const,
    replicas: silent.includes(id) ? null : [pump.status(id)],
    isAudited: !unaudited.includes(id),
  }));
  const { shards } = observer.report(nodes, 0);
  return { ...shards[0]!, texts: shards[0]!.findings.map(({ level, text }) => `${level}: ${text}`) };
}

const suspicionMs = 2500;

test('says which operations the suspicions of nodes leave without enough replicas', () => {
  const cut = (options: Readonly<Record<string, string>>) => {
    const pump = new Pump(3, options);
    pump.pass(10);
    pump.copies = ({ from, to }) => ((from === 'n3') === (to === 'n3') ? 1 : 0);
    pump.pass(suspicionMs);
    return look(pump, options).texts[0];
  };
  expect(cut({})).toBe(
    'caution: n3 refuses reads and writes: 1 of 3 replicas can be reached, and w and r are 2',
  );
  expect(cut({ w: '1', r: 'all' })).toBe(
    'bad: every node refuses reads: at most 2 of 3 replicas can be reached, and r is 3',
  );
  expect(cut({ w: 'all', r: '1' })).toBe(
    'bad: every node refuses writes: at most 2 of 3 replicas can be reached, and w is 3',
  );
});

test('says that contents are equal only if all nodes answer', () => {
  const pump = new Pump(3);
  pump.pass(10);
  expect(look(pump)).toMatchObject({ contents: 'equal', missing: null, difference: '', findings: [] });
  pump.down.add('n3');
  pump.run('n1', { op: { kind: 'put', key: 'x', value: '1' } });
  pump.restart('n3');
  pump.pass(200);
  expect(look(pump)).toMatchObject({
    contents: 'behind',
    difference: expect.stringMatching(/^n\d and n\d have different versions of some keys$/),
    summary: expect.stringContaining('new writes are on their way'),
  });
  expect(look(pump, {}, ['n3'])).toMatchObject({
    contents: 'unknown',
    summary: expect.stringContaining('not all of them answer'),
  });
});

test('does not trust the digests of a node that has not checked its store', () => {
  const pump = new Pump(3);
  pump.pass(10);
  expect(look(pump, {}, [], ['n2'])).toMatchObject({
    contents: 'unknown',
    difference: 'n2 has yet to check its data',
    summary: expect.stringContaining('n2 has yet to check its data'),
  });
});

type Statuses = Readonly<Record<NodeId, Partial<LeaderlessStatus> | null>>;

/** Three nodes that are idle and equal, except for what is given. Null: the node does not answer. */
function seenNodes(statuses: Statuses = {}) {
  return threeNodes.map((id) => ({
    id,
    disk: diskOf(id),
    state: 'running' as const,
    replicas: statuses[id] === null ? null : [statusOf(statuses[id])],
    isAudited: statuses[id] !== null,
  }));
}

function report(statuses: Statuses, options = {}) {
  return leaderless.observe({ shards: 1, options, replaced: [] }).report(seenNodes(statuses), 0);
}

const hintFor = (home: NodeId) => ({ hints: { ...noHints, held: { [home]: 1 } } });

describe('the report', () => {
  test.for<readonly [string, Statuses, string, readonly (number | null)[]]>([
    ['', {}, 'equal', [0, 0, 0]],
    ['', { n3: null }, 'unknown', [0, 0]],
    [
      'n2 and n3 have different versions of some keys',
      { n3: { shared: { n1: 7, n2: 8 } } },
      'behind',
      [0, null, null],
    ],
    ['n3 has yet to get hints from n1', { n1: hintFor('n3') }, 'behind', [0, 0, null]],
    ['n2 still has keys that have moved', { n2: { leftover: 1 } }, 'behind', [0, 0, 0]],
  ])('names the difference "%s" for %j', ([difference, statuses, contents, behind]) => {
    const [shard] = report(statuses).shards;
    expect(shard).toMatchObject({ difference, contents });
    expect(Object.values(shard!.replicas).map((replica) => replica.behind)).toEqual(behind);
  });

  test.for<readonly [string | null, Statuses]>([
    [null, { n1: { heard: ['n2', 'n3'] } }],
    ['waiting for an answer of n2', { n2: null }],
    ['waiting for n2 to hear n3', { n2: { heard: ['n1'] } }],
    ['waiting for n2 to hear n1', { n2: { suspects: ['n1'] } }],
  ])('says what the cluster lacks to be ready: %s', ([missing, statuses]) => {
    expect(report(statuses).shards[0]!.missing).toBe(missing);
  });

  test('does not offer a stopped replica for writes', () => {
    expect(report({ n2: { stopped: 'halted' } }).shards[0]!.writers).toEqual(['n1', 'n3']);
  });

  const misses = 'so a read can miss an acknowledged write';

  test.for<readonly [object, Statuses, readonly string[]]>([
    [{}, {}, []],
    [{ sloppy: 'on' }, {}, ['hints: 0 held, 0 delivered, 0 expired']],
    [{}, { n1: hintFor('n3'), n2: hintFor('n3'), n3: null }, ['hints: 2 held, 0 delivered, 0 expired']],
    [{}, { n1: { tombstones: 1 } }, ['tombstones: 1 on all nodes together']],
    [{ w: 'one', r: 'local-quorum' }, {}, [`w + r is not larger than n, ${misses}`]],
    [{ w: 'local-quorum', r: 'one' }, {}, [`w + r is not larger than n, ${misses}`]],
    [
      { n: 'eu:1,us:1', w: 'local-quorum', r: 'local-quorum' },
      {},
      [`quorums are local, ${misses} from another region`],
    ],
  ])('with %j has its notes (%#)', ([options, statuses, notes]) => {
    expect(report(statuses, options).notes.map(({ text }) => text)).toEqual(notes);
  });

  test('follows the layout in force', () => {
    let layout = firstLayout(threeNodes);
    const readConfiguration = () => ({ options: { n: '2' }, layout });
    const observer = leaderless.observe({ shards: 1, options: {}, replaced: [], readConfiguration });
    expect(observer.report(seenNodes(), 0).shards[0]!.findings).toEqual([]);
    layout = { ...layout, number: 2, change: { to: ['n1', 'n2'], phase: 'copying' } };
    expect(observer.report(seenNodes(), 0).shards[0]!.findings).toMatchObject([{ node: 'n3' }]);
  });
});

test.for<readonly [string, Partial<LeaderlessStatus>, boolean]>([
  ['rests if nothing has changed', { round: roundOf('r') }, false],
  ['moves if a digest has changed', { shared: { n2: 8 } }, true],
  ['moves while a write is open', { pending: 1 }, true],
  ['moves while a repair runs', { round: roundOf('r', { running: true }) }, true],
])('a cluster %s', ([, status, isMoving]) => {
  const observer = leaderless.observe({ shards: 1, options: {}, replaced: [] });
  for (const over of [{}, status])
    observer.note([{ id: 'n1', disk: 1, replicas: [statusOf(over)], atMs: [0] }]);
  expect(observer.isMoving()).toBe(isMoving);
});
