import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'Each attempt adds a new member to the window of a rate limiter.',
  async run(hasBug) {
    const redis = connect();
    const request = randomUUID();
    await retry(() =>
      redis
        .multi()
        .zremrangebyscore('window:ann', 0, Date.now() - 60_000)
        .zadd('window:ann', Date.now(), hasBug ? randomUUID() : request)
        .expire('window:ann', 60)
        .exec(),
    );
  },
};
