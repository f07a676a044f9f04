import { expect, test } from 'vitest';
import { QuorumObserver } from '../../../src/replication/leaderless/servers/observer.ts';
import type { QuorumStatus } from '../../../src/replication/leaderless/servers/status.ts';
import { diskOf } from '../../../src/replication/node-id.ts';

const idle = {
  keys: 1,
  divergence: null,
  siblings: 0,
  stored: 1,
  partitions: [],
  isAudited: true,
  suspects: [],
  stopped: null,
  pending: 0,
};

function report(statuses: readonly (Partial<QuorumStatus> | null)[], options = {}) {
  const nodes = statuses.map((status, i) => ({
    id: `n${i + 1}`,
    disk: diskOf(`n${i + 1}`),
    state: 'running' as const,
    replicas: status && [{ ...idle, shared: { n1: 7, n2: 7, n3: 7 }, ...status }],
    isAudited: true,
  }));
  return new QuorumObserver({ shards: 1, options, replaced: [] }).report(nodes);
}

const judge = (...given: Parameters<typeof report>) => report(...given).shards[0]!;

test.for([
  ['all digests agree', [{}, {}, {}], 'equal', [0, 0, 0]],
  ['one pair differs', [{}, {}, { shared: { n1: 8, n2: 7 } }], 'behind', [null, 0, null]],
  ['nodes give no digests', [{ shared: {} }, { shared: {} }, { shared: {} }], 'unknown', [null, null, null]],
  ['equal nodes hide data', [{ divergence: 'has two databases a' }, {}, {}], 'diverged', [0, 0, 0]],
  ['no node has a digest for itself', [{ shared: { n2: 7, n3: 7 } }, {}, {}], 'equal', [0, 0, 0]],
  ['a node is silent', [{}, {}, null], 'unknown', [0, 0]],
  ['a node has not read all its data', [{}, {}, { isAudited: false }], 'unknown', [null, null, null]],
] as const)('%s', ([, statuses, contents, behind]) => {
  const shard = judge(statuses);
  expect([shard.contents, Object.values(shard.replicas).map((one) => one.behind)]).toEqual([
    contents,
    behind,
  ]);
});

test('a server below its quorum refuses nothing, and the finding says what its answers are worth', () => {
  const cut = [{ suspects: ['n3'] }, { suspects: ['n3'] }, { suspects: ['n1', 'n2'] }];
  expect(judge(cut).findings[0]!.text).toBe(
    'n3 misses its quorum with 1 of 3 replicas: writes have an unknown outcome (w is 2); reads answer all the same, and may be old (r is 2)',
  );
  expect(judge(cut, { w: '1', r: '1' }).findings.map(({ topic }) => topic)).not.toContain('refusal');
});

test.for([
  [
    [{ suspects: ['n3'] }, { suspects: ['n3'] }, null],
    { w: 'all' },
    'bad',
    'n1 n2 miss their quorum with 2 of 3 replicas: writes have an unknown outcome (w is 3)',
  ],
  [
    [{ suspects: ['n3'] }, {}, {}],
    { r: 'all' },
    'caution',
    'n1 misses its quorum with 2 of 3 replicas: reads answer all the same, and may be old (r is 3)',
  ],
] as const)(
  'a missed quorum is bad if all servers that answer miss it: %#',
  ([statuses, options, level, text]) => {
    expect(judge(statuses, options).findings[0]).toMatchObject({ level, text });
  },
);

test('damage is a bad finding', () => {
  const { findings } = judge([{}, { divergence: 'has two databases a' }, {}]);
  expect(findings).toMatchObject([{ level: 'bad', text: 'diverged: n2 has two databases a' }]);
});

test('the counts of a server are unknown until it has read all its data', () => {
  expect(judge([{ siblings: 2 }, { isAudited: false }, {}]).replicas).toMatchObject({
    n1: { keys: 1, siblings: 2 },
    n2: { keys: null, siblings: null },
  });
});

test.for([
  [{}, 0, []],
  [{}, 2, ['at least 2 keys have siblings']],
  [{ w: '1' }, 0, ['w + r is not larger than n, so a read can miss an acknowledged write']],
] as const)('the notes with %j and %i keys with siblings', ([options, siblings, notes]) => {
  expect(report([{ siblings }, {}, {}], options).notes.map(({ text }) => text)).toEqual(notes);
});

test('servers move while their digests change', () => {
  const observer = new QuorumObserver({ shards: 1, options: {}, replaced: [] });
  const moving = [7, 7, 8].map((n2) => {
    observer.note([{ id: 'n1', disk: 1, replicas: [{ ...idle, shared: { n2 } }], atMs: [0] }]);
    return observer.isMoving();
  });
  expect(moving).toEqual([true, false, true]);
});
