import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

const release = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end";

export const pair: Pair = {
  bug: 'A retry takes its own lock for that of another process, and skips the work.',
  async run(hasBug) {
    const redis = connect();
    const token = randomBytes(16).toString('hex');
    const isNew = (await retry(() => redis.set('lock:digest', token, 'PX', 30_000, 'NX'))) === 'OK';
    const isOurs = isNew || (!hasBug && (await redis.get('lock:digest')) === token);
    if (!isOurs) return;
    await retry(() => redis.hset('digest', { articles: 12, builtAt: Date.now() }));
    await retry(() => redis.eval(release, 1, 'lock:digest', token));
  },
};
