import { randomInt } from 'node:crypto';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The client resends a command by default, which lowers a random balance twice.',
  async run(hasBug) {
    const redis = connect({ resends: true });
    await redis.hset('player:1', { name: 'ann', league: 'gold', coins: randomInt(1000, 900_000) });
    const buy =
      "if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('HINCRBY', KEYS[1], 'coins', ARGV[2]) end";
    if (hasBug) {
      await redis.sadd('player:1:items', 'sword');
      await redis.hincrby('player:1', 'coins', -50);
    } else await redis.eval(buy, 2, 'player:1', 'player:1:items', 'sword', -50);
  },
};
