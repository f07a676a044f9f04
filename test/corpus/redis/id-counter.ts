import { fakeName, retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry starts over with a new id, so the order is stored twice.',
  async run(hasBug) {
    const redis = connect();
    const order = { customer: fakeName(), item: 'lamp' };
    const nextId = () => redis.incr('order:id');
    const save = (id: number) => redis.multi().hset(`order:${id}`, order).sadd('orders', id).exec();
    if (hasBug) await retry(async () => save(await nextId()));
    else {
      const id = await retry(nextId);
      await retry(() => save(id));
    }
  },
};
