import { expect, onTestFinished, test, vi } from 'vitest';
import type { ManagedNode } from '../../../../src/cluster/supervisor/nodes/node.ts';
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

test.for([
  { what: 'waits for a node that misses two probes', misses: 2, rounds: 3, answers: true },
  { what: 'gives up after 3 s', rounds: 6 },
  { what: 'counts earlier silence', silentMs: 3000, rounds: 1 },
  { what: 'does not wait for a paused node', state: 'paused', rounds: 1 },
  { what: 'waits only for the given nodes', isAwaited: false, rounds: 1 },
])('freshFrom $what', async (row) => {
  const { misses = Infinity, state = 'running', silentMs, isAwaited = true, rounds, answers = false } = row;
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const silentSince = silentMs === undefined ? null : performance.now() - silentMs;
  const probe = (deadlineMs: number) => {
    if (sampler.latest.seq >= misses) return { replicas: [] };
    vi.advanceTimersByTime(deadlineMs);
    return null;
  };
  const process = { identity: null, probe, silentSince: () => silentSince };
  const nodes = [{ id: 'n1', state, process } as unknown as ManagedNode];
  const observer = { note() {} } as unknown as Observer;
  const mode = { ...singleLeader, chooseReference: () => null };
  const sampler = new Sampler({ nodes, hits: new NodeHits(), shards: 1, mode, observer });

  const { seq, reports } = await sampler.freshFrom(isAwaited ? nodes : []);
  expect([seq, reports.has('n1')]).toEqual([rounds, answers]);
});
