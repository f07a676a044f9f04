import { expect, test, vi } from 'vitest';
import { createRng } from '../../../src/lib/rng.ts';
import { Core } from '../../../src/replication/single-leader/replica/core.ts';
import { LeaderWatch } from '../../../src/replication/single-leader/replica/leader-watch.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';

test('a longer election timeout also counts for a silence that has begun', () => {
  const options = { 'election-timeout': '400ms' };
  const core = new Core({
    self: 'n2',
    members: ['n1', 'n2'],
    options,
    store: createMemoryStore(2),
    rng: createRng(1),
  });
  const watch = new LeaderWatch(core);
  watch.arm();
  vi.spyOn(core, 'settings', 'get').mockReturnValue({ ...core.settings, electionTimeoutMs: 3000 });
  core.now = 600;
  expect(watch.suspectIfSilent()).toBe(false);
  core.now = 4500;
  expect(watch.suspectIfSilent()).toBe(true);
});
