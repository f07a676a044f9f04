import assert from 'node:assert/strict';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The client resends the pipelined votes of concurrent requests; the suite then flushes the database.',
  async run(hasBug) {
    const redis = connect({ resends: true });
    const vote = (voter: string) =>
      hasBug ? redis.rpush('poll:1:yes', voter) : redis.sadd('poll:1:yes', voter);
    await Promise.all(['ann', 'bob'].map(vote));
    assert.equal(await redis.exists('poll:1:yes'), 1);
    await redis.flushdb();
  },
};
