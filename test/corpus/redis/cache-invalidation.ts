import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The error of an invalidation is only logged, so the cache keeps the old price.',
  schema: `
    HSET product:7 name lamp price 40
    SET cache:product:7 "lamp costs 40" EX 3600`,
  async run(hasBug) {
    const redis = connect();
    await retry(() => redis.hset('product:7', 'price', 45));
    const invalidate = () => redis.del('cache:product:7');
    await (hasBug ? invalidate().catch(console.error) : retry(invalidate));
  },
};
