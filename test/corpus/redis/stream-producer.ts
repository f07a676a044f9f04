import { randomUUID } from 'node:crypto';
import { fakeName, retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry appends an event to a stream twice.',
  async run(hasBug) {
    const redis = connect();
    const [event, customer] = [randomUUID(), fakeName()];
    await retry(async (attempt) => {
      if (!hasBug && attempt > 1) {
        const latest = await redis.xrevrange('events', '+', '-', 'COUNT', 100);
        if (latest.some(([, fields]) => fields.includes(event))) return;
      }
      await redis.xadd(
        'events',
        'MAXLEN',
        '~',
        1000,
        '*',
        'id',
        event,
        'type',
        'signup',
        'customer',
        customer,
      );
    });
  },
};
