import { expect, test } from 'vitest';
import { openQueue } from './redis.js';
import { replab } from './replab.js';

test('a waiting worker follows the leader', async () => {
  const worker = openQueue();
  await worker.add('a');
  expect(await worker.take()).toBe('a');
  const waiting = worker.take().catch((error) => error.message);
  await replab('set', 'address=stale:0s'); // Only open connections stay.
  await replab('switchover');
  expect(await waiting).toMatch('UNBLOCKED');
  await openQueue().add('b');
  // The worker may have connected again before the address moved, so one more request may fail.
  expect(await worker.take().catch(() => worker.take())).toBe('b');
});
