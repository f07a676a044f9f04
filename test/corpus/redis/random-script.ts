import { randomInt, randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A script stores its idempotency key but never checks it, and debits a random balance.',
  async run(hasBug) {
    const redis = connect();
    const coins = randomInt(1000, 900_000);
    await retry(() => redis.set('coins', coins));
    const pay = `if redis.call('SADD', KEYS[2], ARGV[1]) ${hasBug ? '' : '== 1'} then redis.call('DECRBY', KEYS[1], 10) end`;
    for (const key of [randomUUID(), randomUUID()])
      await retry(() => redis.eval(pay, 2, 'coins', 'payments', key));
  },
};
