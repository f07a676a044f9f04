import { expect, test } from 'vitest';
import type { OperatorDependencies } from '../../../../src/cluster/supervisor/operator.ts';
import { probeLeaders } from '../../../../src/modes/single-leader/operator/logs.ts';
import { promoteNode } from '../../../../src/modes/single-leader/operator/promote.ts';
import { specOf } from '../../../cluster/supervisor/specs.ts';

/** Three running nodes, of which only n1 answers, in this role. `awaited` gets each node that an operator waits for. */
function stalledCluster(role: 'leader' | 'follower') {
  const spec = specOf('c1', 3);
  const nodes = spec.nodes.map((id) => ({ id, state: 'running', process: {} }));
  const round = { reports: new Map([['n1', { replicas: [{ role }] }]]) };
  const awaited: string[] = [];
  const sampler = {
    fresh: () => round,
    freshFrom(given: typeof nodes) {
      awaited.push(...given.map(({ id }) => id));
      return round;
    },
  };
  const roster = { requireNode: (id: string) => nodes.find((node) => node.id === id) };
  const faults = { readCuts: () => () => true };
  return { awaited, cluster: { spec, nodes, sampler, roster, faults } as unknown as OperatorDependencies };
}

test('a promotion waits only for its target', async () => {
  const { cluster, awaited } = stalledCluster('follower');
  const promoted = promoteNode(cluster, { node: 'n2', shard: 0, force: false }, {});
  await expect(promoted).rejects.toMatchObject({ code: 'node-silent' });
  expect(awaited).toEqual(['n2']);
});

test.for([
  ['leader', []],
  ['follower', ['n1', 'n2', 'n3']],
] as const)('if only a %s answers, the search for leaders waits for %j', async ([role, expected]) => {
  const { cluster, awaited } = stalledCluster(role);
  await probeLeaders(cluster);
  expect(awaited).toEqual(expected);
});
