import { expect, test } from 'vitest';
import type { ClusterConnection } from '../../../src/cluster/client/cluster-connection.ts';
import { finalReads } from '../../../src/cluster/load/finals.ts';
import type { HistoryFile } from '../../../src/cluster/load/history-file.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Generator, Workload } from '../../../src/verify/workloads/workload.ts';
import { sample } from '../client/sample.ts';

/** No node of the sample has an address, so none can be read. */
function doubtOf(snapshot: Snapshot): Promise<string | null> {
  const options = {
    cluster: {
      name: 't1',
      spec: { mode: snapshot.mode },
      freshSnapshot: () => Promise.resolve(snapshot),
    } as ClusterConnection,
    prefix: 'load/1',
    workload: {} as Workload,
    generator: { keys: () => ['x'] } as unknown as Generator,
    history: {
      begin: () => ({ startMs: 0, ended: () => ({}) }),
      endWith: () => {},
    } as unknown as HistoryFile,
    process: 0,
    plan: { settleMs: 0 },
  };
  return finalReads(options).then(({ doubt }) => doubt);
}

test('a load says that nothing is known of lost writes, if no node could be read in the end', async () => {
  expect(await doubtOf(sample())).toMatch(/^no node showed its data/);
  const { nodes, ...known } = sample();
  const unsure = nodes.map((node) => ({
    ...node,
    replicas: node.replicas.map((replica) => ({ ...replica, behind: null })),
  }));
  expect(await doubtOf({ ...known, nodes: unsure })).toMatch(/^no node was known to have all writes/);
});
