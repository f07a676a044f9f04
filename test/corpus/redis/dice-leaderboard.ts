import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry adds a round of dice to the scores twice, where it should store the totals.',
  schema: 'ZADD scores 10 ann 12 bob 9 cy 14 dee 11 eve',
  async run(hasBug) {
    const redis = connect();
    const players = ['ann', 'bob', 'cy', 'dee', 'eve'];
    const scores = await redis.zmscore('scores', players);
    const throws = players.map((player, seat) => ({
      player,
      score: Number(scores[seat]),
      die: randomInt(1, 7),
    }));
    await retry(() => {
      const round = redis.multi().set('round', 4);
      for (const { player, score, die } of throws) {
        if (hasBug) round.zincrby('scores', die, player);
        else round.zadd('scores', score + die, player);
      }
      return round.exec();
    });
  },
};
