import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry charges the daily quota twice, beside a quota of a similar name that expires in seconds.',
  async run(hasBug) {
    const redis = connect();
    const charge = `
      if redis.call('SET', KEYS[2], 1, 'NX', 'EX', 3600) then
        redis.call('INCRBY', KEYS[1], ARGV[1])
        redis.call('EXPIRE', KEYS[1], 86400)
      end`;
    await retry(() => redis.set('quota:5', 1, 'EX', 5, 'NX'));
    await retry(() =>
      hasBug
        ? redis.multi().incrby('quota:86400', 10).expire('quota:86400', 86_400).exec()
        : redis.eval(charge, 2, 'quota:86400', 'charged:export', 10),
    );
  },
};
