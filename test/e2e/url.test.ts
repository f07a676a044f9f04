import { expect, test } from 'vitest';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { cluster } from './replab.ts';

test('url names the cluster address, the link to a node, or the port of the node itself', async () => {
  const { ok } = await cluster('--nodes', '2');
  const { address, nodes } = JSON.parse(await ok('status', '--json')) as Snapshot;
  expect((await ok('url')).trim()).toBe(`redis://${address}`);
  expect((await ok('url', 'n2')).trim()).toBe(`redis://${nodes[1]!.address.client}`);
  expect((await ok('url', 'n2', '--direct')).trim()).toBe(`redis://${nodes[1]!.address.direct}`);
});
