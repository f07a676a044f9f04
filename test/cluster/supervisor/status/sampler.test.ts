import { expect, onTestFinished, test, vi } from 'vitest';
import { Sampler } from '../../../../src/cluster/supervisor/status/sampler.ts';
import type { Observer } from '../../../../src/replication/status/observer.ts';
import { singleLeader } from '../../../../src/replication/single-leader/mode.ts';
import { NodeHits } from '../../../../src/cluster/supervisor/nodes/node-hits.ts';

test('a requested round replaces the regular one, and a watcher hears of it', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const observer = { note() {}, isMoving: () => false } as unknown as Observer;
  const sampler = new Sampler({ nodes: [], hits: new NodeHits(), shards: 1, mode: singleLeader, observer });
  const began = performance.now();
  const roundsAtMs: number[] = [];
  const watched: number[] = [];
  sampler.onRound(() => roundsAtMs.push(performance.now() - began));
  const unwatch = sampler.watch(() => watched.push(sampler.latest.seq));

  await sampler.fresh();
  sampler.start();
  await vi.advanceTimersByTimeAsync(350);
  await sampler.fresh();
  await vi.advanceTimersByTimeAsync(250);
  unwatch();
  await vi.advanceTimersByTimeAsync(2100);
  // Only a regular round can show that nothing changes.
  await sampler.fresh();
  await vi.advanceTimersByTimeAsync(1300);
  sampler.stop();

  expect(roundsAtMs).toEqual([0, 200, 350, 550, 750, 1750, 2700, 2900, 3900]);
  expect(watched).toEqual([2, 3, 4]);
});
