import { expect, onTestFinished, test } from 'vitest';
import { conditionsOf } from '../../../src/faults/faults.ts';
import { Machine } from '../../../src/node/process/machine.ts';
import { RunningNode } from '../../../src/node/process/node.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import type { Outcome } from '../../../src/replication/requests/request.ts';
import { shardOf } from '../../../src/replication/shard.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { faultsOf } from '../../cluster/proxy/support.ts';
import { until } from '../../support/until.ts';
import { respClient } from './resp-client.ts';
import { initOf } from './scripted-node.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';

async function limited(text: string, shards = 1) {
  const machine = new Machine();
  const stores = Array.from({ length: shards }, () => createMemoryStore(diskOf('n1')));
  const node = new RunningNode(initOf(), {
    stores,
    mode: runnableModes['single-leader'],
    machine,
    onTrace: () => true,
    onShutDown: () => {},
  });
  const { clientPort } = await node.start();
  onTestFinished(() => node.stop());
  for (const shard of stores.keys()) {
    const led = Promise.withResolvers<Outcome>();
    node.operate({ kind: 'promote', epoch: { number: 1, disk: diskOf('n1') } }, led.resolve, shard);
    await led.promise;
  }
  const limit = (...texts: readonly string[]): void =>
    machine.apply(conditionsOf(faultsOf(['n1'], ...texts), 'n1'));
  limit(text);
  return { node, machine, limit, client: () => respClient(clientPort) };
}

test('fair over connections: who asks once does not wait for all that another has asked', async () => {
  const { node, client, limit } = await limited('limit n1 20/s');
  const [greedy, modest] = [await client(), await client()];
  const many = greedy.pipeline(...Array.from({ length: 200 }, () => 'SET k v'));
  await until('requests to wait', () => node.report().waiting.requests > 100);
  const before = greedy.replies.length;
  expect(await modest.ask('GET', 'k')).toBe('v');
  // One of each in turn; and those whose answers were on their way.
  expect(greedy.replies.length - before).toBeLessThanOrEqual(4);
  limit();
  expect((await many).every((reply) => reply === '+OK')).toBe(true);
  expect(node.report().waiting).toEqual({ requests: 0, oldestMs: 0 });
});

test('fair over shards: one that is busy leaves the other its share', async () => {
  const shards = 8;
  const { node, client, limit } = await limited('limit n1 20/s', shards);
  // A rotation over all shards would give the turns of the six idle ones to the busy shard 0.
  const keys = Array.from({ length: 100 }, (_, i) => `k${i}`);
  const [busyKey, otherKey] = [0, 1].map((shard) => keys.find((key) => shardOf(key, shards) === shard)!);
  const [greedy, modest] = [await client(), await client()];
  const many = greedy.pipeline(...Array.from({ length: 200 }, () => `SET ${busyKey} v`));
  await until('requests to wait', () => node.report().waiting.requests > 100);
  const before = greedy.replies.length;
  // Between separate round trips, the busy shard would rightly get each token, as many as the machine is slow.
  const get = `GET ${otherKey}`;
  expect(await modest.pipeline(get, get, get)).toEqual([null, null, null]);
  expect(greedy.replies.length - before).toBeLessThanOrEqual(8);
  limit();
  expect((await many).every((reply) => reply === '+OK')).toBe(true);
});

test('what merely tells of the node is not limited', async () => {
  const { node, client } = await limited('limit n1 0.001/s');
  const [first, second] = [await client(), await client()];
  expect(await first.ask('SET', 'k', 'v')).toBe('+OK');
  void first.ask('SET', 'k', 'w');
  await until('it to wait', () => node.report().waiting.requests === 1);
  for (let i = 0; i < 50; i += 1) expect(await second.ask('PING')).toBe('+PONG');
  expect(node.report().waiting.requests).toBe(1);
  expect(node.report().waiting.oldestMs).toBeGreaterThan(0);
});
