import { expect, onTestFinished, test } from 'vitest';
import { clusterDir } from '../../../../src/cluster/state/state-dir.ts';
import { startProxy } from '../../../../src/cluster/proxy/host.ts';
import { claimCluster } from '../../../../src/cluster/supervisor/start/claim.ts';
import { createCluster } from '../../../../src/cluster/supervisor/cluster.ts';
import { takeDown } from '../../../../src/cluster/supervisor/lifecycle.ts';
import { tempDir, until } from '../../../support/until.ts';
import { specOf } from '../specs.ts';
import { loadSupervisorKind } from '../../../../src/modes/modes.ts';

test('an order to shut down ends the process that it meant, and no later one', async () => {
  const dir = clusterDir(tempDir(), 'orders');
  const { record, kind, lock } = await claimCluster(dir, 'orders', specOf('orders', 1), {
    loadKind: loadSupervisorKind,
  });
  const cluster = await createCluster(dir, { record, kind }, await startProxy());
  onTestFinished(async () => {
    await takeDown(cluster, false, () => {});
    lock.release();
  });
  const node = cluster.nodes[0]!;
  const order = (why: string): void =>
    node.shutDown({ type: 'shut-down', node: 'n1', afterMs: 0, why }, 'n2');
  await node.start();

  order('too late');
  await node.restart();
  order('in time');
  await until('the node is killed', () => node.state === 'killed');
  expect(node.endedBy).toBe('in time');
});
