import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

const hit = `
  local hits = redis.call('INCR', KEYS[1])
  if hits == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
  return hits`;

export const pair: Pair = {
  bug: 'The limiter takes any error for NOSCRIPT, and runs its script again.',
  async run(hasBug) {
    const redis = connect();
    const sha = (await redis.script('LOAD', hit)) as string;
    try {
      await redis.evalsha(sha, 1, 'limit:ann', 900_000);
    } catch (error) {
      if (!hasBug && !String(error).includes('NOSCRIPT')) throw error;
      await redis.eval(hit, 1, 'limit:ann', 900_000);
    }
  },
};
