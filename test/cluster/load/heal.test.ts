import { expect, test } from 'vitest';
import type { ClusterConnection } from '../../../src/cluster/client/cluster-connection.ts';
import { awaitConvergence } from '../../../src/cluster/load/heal.ts';

test.for([
  ['follower', '', true],
  ['follower', 'n1 lacks 3 writes', false],
  [null, '', null],
  [null, 'n1 lacks 3 writes', null],
] as const)(
  'at the limit, the role %s and the difference "%s" give %s',
  async ([role, difference, converged]) => {
    const snapshot = {
      nodes: [{ role }, { role: 'leader' }],
      options: {},
      health: { shards: [{ difference }] },
    };
    const cluster = {
      spec: {},
      freshSnapshot: () => Promise.resolve(snapshot),
    } as unknown as ClusterConnection;
    expect(await awaitConvergence(cluster, 0, () => false)).toBe(converged);
  },
);
