import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { Comparisons } from '../../../src/replication/status/comparisons.ts';

test('a match stays fresh if a follower that is cut off can offer only older points', () => {
  const comparisons = new Comparisons();
  const nodes = ['n1', 'n2'].map((id) => ({
    id,
    disk: diskOf(id),
    state: 'running' as const,
    replicas: [],
    isAudited: true,
  }));
  const probe = (nowMs: number, ...points: readonly (readonly number[])[]) => {
    comparisons.note(nodes.map((node) => ({ ...node, atMs: [nowMs] })));
    const samples = points.map((own) => own.map((at) => ({ point: String(at), at, value: `digest ${at}` })));
    return comparisons.compare(nodes, 'n1', new Map(nodes.map(({ id }, i) => [id, samples[i]!])), nowMs)
      .compared;
  };

  expect(probe(0, [37, 36], [37, 36])).toEqual({ n2: { result: 'same', at: 37, ageMs: 0 } });
  expect(probe(3000, [90, 88], [42, 40, 36])).toEqual({ n2: { result: 'same', at: 37, ageMs: 0 } });
});
