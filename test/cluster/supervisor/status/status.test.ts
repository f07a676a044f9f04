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

test('the answer of a process that has ended since does not count', async () => {
  const { world, state } = createWorld();
  state.process = null;
  expect((await takeSnapshot(world, false)).nodes).toMatchObject([{ boot: null, memory: null, busyMs: 0 }]);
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
  state.process = { silentSince: () => silentSince };
  expect((await takeSnapshot(world, false)).nodes).toMatchObject([{ busyMs, seenMs: 400 }]);
});
