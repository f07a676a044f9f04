import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A WATCH loop starts over after a broken connection, and adds to a JSON value again.',
  async run(hasBug) {
    const redis = connect();
    const request = randomUUID();
    await retry(async () => {
      await redis.watch('cart:ann');
      const cart = JSON.parse((await redis.get('cart:ann')) ?? '{"lamps": 0}') as {
        lamps: number;
        request?: string;
      };
      if (!hasBug && cart.request === request) return;
      const changed = JSON.stringify({ lamps: cart.lamps + 1, request, updatedAt: new Date() });
      if ((await redis.multi().set('cart:ann', changed).exec()) === null) throw new Error('conflict');
    });
  },
};
