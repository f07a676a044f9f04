/** Reads from INFO whether a Redis master rejects all writes, with the error NOREPLICAS, OOM or MISCONF. */
import { count } from '../../lib/text.ts';
import type { WriteRefusal } from '../../replication/single-leader/servers/status.ts';
import type { RedisInfo } from './info.ts';

/** A switchover with Sentinel stops the writes by this value of `min-replicas-to-write`. */
export const handoverReplicas = '9999';

/** `readSetting` gives null if the server hides its configuration. It is called only if INFO shows a problem that depends on one. */
export async function findRedisRefusal(
  info: RedisInfo,
  readSetting: (name: string) => Promise<string | null>,
): Promise<WriteRefusal | undefined> {
  const readNumber = (name: string): number => Number(info.get(name) ?? 0);

  // INFO has this field only while `min-replicas-to-write` is at least 1.
  if (info.has('min_slaves_good_slaves')) {
    const good = readNumber('min_slaves_good_slaves');
    const setting = await readSetting('min-replicas-to-write');
    if (setting === handoverReplicas) return { why: 'switchover', clause: 'hands over to a follower' };
    const needed = Number(setting ?? 1);
    const clause = `needs ${count(needed, 'follower')} for min-replicas-to-write, and has ${good}`;
    if (good < needed) return { why: 'too few followers', clause };
    if (setting === null && info.has('errorstat_NOREPLICAS'))
      return {
        why: 'too few followers',
        clause: 'has answered NOREPLICAS, and hides its settings',
        isUncertain: true,
      };
  }

  const usedBytes = readNumber('used_memory') - readNumber('mem_not_counted_for_evict');
  const isFull = readNumber('maxmemory') > 0 && usedBytes > readNumber('maxmemory');
  if (isFull && !canEvict(info))
    return { why: 'out of memory', clause: 'has reached maxmemory, and can evict no key' };

  const cannotSave =
    info.get('rdb_last_bgsave_status') === 'err' &&
    (await readSetting('stop-writes-on-bgsave-error')) !== 'no' &&
    (await readSetting('save')) !== '';
  const hasDiskError = cannotSave || info.get('aof_last_write_status') === 'err';
  return hasDiskError ? { why: 'disk error', clause: 'cannot save its data to disk' } : undefined;
}

/** A `volatile-` policy evicts only keys that expire, which the line of each database counts: `db0:keys=5,expires=2`. */
function canEvict(info: RedisInfo): boolean {
  const policy = info.get('maxmemory_policy') ?? 'noeviction';
  const evictable = policy.startsWith('volatile-') ? /,expires=[1-9]/ : /^keys=[1-9]/;
  return policy !== 'noeviction' && info.values().some((value) => evictable.test(value));
}
