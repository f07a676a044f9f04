import assert from 'node:assert/strict';
import { retry } from '../fixtures/common.ts';
import { query, transaction } from '../fixtures/postgres.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retried transaction adds its points to a ranking in Redis again; the suite then empties both stores.',
  with: 'redis',
  schema: 'create table solutions (player text, puzzle int, points int, primary key (player, puzzle));',
  async run(hasBug) {
    const redis = connect();
    const solve = async (player: string, puzzle: number, points: number) => {
      await transaction(async (tx) => {
        await tx('insert into solutions values ($1, $2, $3) on conflict do nothing', [
          player,
          puzzle,
          points,
        ]);
        if (hasBug) await redis.zincrby('ranking', points, player);
      });
      if (hasBug) return;
      const [total] = await query<{ sum: string }>('select sum(points) from solutions where player = $1', [
        player,
      ]);
      await redis.zadd('ranking', 'GT', total!.sum, player);
    };
    try {
      await retry(() => solve('ann', 7, 50));
      assert.equal(await redis.zrevrank('ranking', 'ann'), 0);
    } finally {
      await retry(() => query('truncate solutions'));
      await retry(() => redis.flushdb());
    }
  },
};
