import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A webhook checks for its mark, credits, and only then sets the mark.',
  schema: 'SET credit:ann 100',
  async run(hasBug) {
    const redis = connect();
    const mark = `seen:evt_${randomBytes(8).toString('hex')}`;
    await retry(async () => {
      if (await redis.exists(mark)) return;
      if (hasBug) {
        await redis.incrby('credit:ann', 20);
        await redis.set(mark, 1, 'EX', 86_400);
      } else await redis.multi().incrby('credit:ann', 20).set(mark, 1, 'EX', 86_400).exec();
    });
  },
};
