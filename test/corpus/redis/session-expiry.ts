import { randomBytes } from 'node:crypto';
import { createClient } from 'redis';
import { retry, url } from '../fixtures/common.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A session gets its expiry in a second command, whose error is only logged, so it lives for ever.',
  async run(hasBug) {
    const redis = await createClient({ url: url('REDIS_URL') })
      .on('error', console.error)
      .connect();
    const key = `sess:${randomBytes(18).toString('base64url')}`;
    const session = JSON.stringify({ user: 7, csrf: randomBytes(12).toString('hex'), since: Date.now() });
    if (hasBug) {
      await retry(() => redis.set(key, session));
      await redis.expire(key, 1800).catch(console.error);
    } else await retry(() => redis.setEx(key, 1800, session));
  },
};
