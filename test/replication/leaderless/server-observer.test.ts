import { expect, test } from 'vitest';
import { QuorumObserver } from '../../../src/replication/leaderless/servers/observer.ts';
import type { QuorumStatus } from '../../../src/replication/leaderless/servers/status.ts';
import { diskOf } from '../../../src/replication/node-id.ts';

const idle = {
  keys: 1,
  divergence: null,
  siblings: 0,
  stored: 1,
  isAudited: true,
  suspects: [],
  stopped: null,
  pending: 0,
};

function judge(statuses: readonly (Partial<QuorumStatus> | null)[], options = {}) {
  const nodes = statuses.map((status, i) => ({
    id: `n${i + 1}`,
    disk: diskOf(`n${i + 1}`),
    state: 'running' as const,
    replicas: status && [{ ...idle, shared: { n1: 7, n2: 7, n3: 7 }, ...status }],
    isAudited: true,
  }));
  return new QuorumObserver({ shards: 1, options, replaced: [] }).report(nodes).shards[0]!;
}

test.for([
  ['all digests agree', [{}, {}, {}], 'equal', [0, 0, 0]],
  ['one pair differs', [{}, {}, { shared: { n1: 8, n2: 7 } }], 'behind', [null, 0, null]],
  ['nodes give no digests', [{ shared: {} }, { shared: {} }, { shared: {} }], 'unknown', [null, null, null]],
  ['equal nodes hide data', [{ divergence: 'has two databases a' }, {}, {}], 'diverged', [0, 0, 0]],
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
