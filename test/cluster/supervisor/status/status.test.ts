import { expect, onTestFinished, test, vi } from 'vitest';
import { takeSnapshot } from '../../../../src/cluster/supervisor/status/status.ts';
import { createWorld } from './world.ts';

test.for([
  [true, 1],
  [false, 0],
] as const)(
  'a snapshot with fresh = %s needs %i rounds, and is offered to the recording',
  async ([fresh, seq]) => {
    const { world, state } = createWorld();
    const snapshot = await takeSnapshot(world, fresh);
    expect(snapshot).toMatchObject({ seq, nodes: [{ role: 'leader', busyMs: 0 }] });
    expect(state.recorded).toEqual([snapshot]);
  },
);

test.for([
  ['is gone', { process: null }],
  ['has ended, and is not collected yet', { nodeState: 'killed' }],
  ['has a successor', { process: { silentSince: () => null } }],
] as const)('the answer of a process that %s does not count', async ([, change]) => {
  const { world, state } = createWorld();
  Object.assign(state, change);
  const { nodes, health } = await takeSnapshot(world, false);
  expect(nodes).toMatchObject([{ role: null, boot: null, memory: null, isSilent: false }]);
  expect(health.shards[0]!.writers).toEqual([]);
});

test('a process that has not had its first probe is not silent, even if the one before it was', async () => {
  const { world, state } = createWorld();
  state.reports.clear();
  state.seenAt = performance.now();
  expect((await takeSnapshot(world, false)).nodes).toMatchObject([{ isSilent: true }]);
  state.process = { silentSince: () => null };
  expect((await takeSnapshot(world, false)).nodes).toMatchObject([{ isSilent: false, busyMs: 0 }]);
});

test.for([
  ['the time that its process reports', 700, 300],
  ['its last answer', null, 400],
] as const)('the silence of a node counts from %s', async ([, silentSince, busyMs]) => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(1000);
  onTestFinished(() => now.mockRestore());
  const { world, state } = createWorld();
  state.reports.clear();
  state.seenAt = 600;
  state.probed.silentSince = () => silentSince;
  expect((await takeSnapshot(world, false)).nodes).toMatchObject([{ busyMs, seenMs: 400 }]);
});

test('a snapshot has the round that ended while it waited for the proxy, because the observer knows that one', async () => {
  const { world, state } = createWorld();
  const taking = takeSnapshot(world, false);
  state.rounds += 1;
  expect(await taking).toMatchObject({ seq: 1 });
});
