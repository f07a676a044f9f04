import { expect, test, vi } from 'vitest';
import { openQueue } from './mariadb.js';
import { replab } from './replab.js';

test('the pool leaves a demoted leader', async () => {
  const queue = openQueue();
  await queue.add('a');
  await replab('set', 'address=stale:1h'); // DNS will keep the old leader.
  await replab('switchover');
  const refusal = () => expect(queue.add('b')).rejects.toThrow('read-only');
  await vi.waitFor(refusal, 60_000);
  await replab('set', 'address=stale:0s'); // DNS has caught up.
  await queue.add('c');
});
