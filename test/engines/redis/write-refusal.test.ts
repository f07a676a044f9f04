import { expect, test } from 'vitest';
import { findRedisRefusal } from '../../../src/engines/redis/write-refusal.ts';

const full = { maxmemory: '10', used_memory: '20', db0: 'keys=5,expires=0' };
const oneGood = { min_slaves_good_slaves: '1' };

test.for<readonly [info: Record<string, string>, setting: string | null, why: string | undefined]>([
  [oneGood, '1', undefined],
  [oneGood, '2', 'too few followers'],
  [oneGood, null, undefined],
  [{ ...oneGood, errorstat_NOREPLICAS: 'count=1' }, null, 'maybe too few followers'],
  [{ ...full, maxmemory_policy: 'noeviction' }, null, 'out of memory'],
  [{ ...full, maxmemory_policy: 'volatile-ttl' }, null, 'out of memory'],
  [{ ...full, maxmemory_policy: 'allkeys-lru' }, null, undefined],
  [{ rdb_last_bgsave_status: 'err' }, null, 'disk error'],
  [{ rdb_last_bgsave_status: 'err' }, 'no', undefined],
])('with %j and the setting %s, the refusal is %s', async ([info, setting, why]) => {
  const found = await findRedisRefusal(new Map(Object.entries(info)), () => Promise.resolve(setting));
  expect(found && `${found.isUncertain ? 'maybe ' : ''}${found.why}`).toBe(why);
});
