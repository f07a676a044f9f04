import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

const spendOnce = `
  if redis.call('SET', KEYS[2], 1, 'NX', 'EX', 86400) then return redis.call('INCR', KEYS[1]) end
  return redis.call('GET', KEYS[1])`;

export const pair: Pair = {
  bug: 'A retry inserts its order only once, but spends the quota in Redis again.',
  with: 'redis',
  schema: 'create table orders (id serial primary key, request_id uuid unique, customer text, item text);',
  async run(hasBug) {
    const redis = connect();
    const requestId = randomUUID();
    await retry(async () => {
      const used = hasBug
        ? await redis.incr('quota:ann')
        : Number(await redis.eval(spendOnce, 2, 'quota:ann', `spent:${requestId}`));
      if (used > 100) throw new Error('the quota is used up');
      await query(
        'insert into orders (request_id, customer, item) values ($1, $2, $3) on conflict do nothing',
        [requestId, 'ann', 'book'],
      );
    });
  },
};
