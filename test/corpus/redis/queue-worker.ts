import { randomUUID } from 'node:crypto';
import { poll, retry, work } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A worker records the error and runs the job again, but the handler appends to a list.',
  async serve(hasBug) {
    const redis = connect();
    await work(async () => {
      const [job] = await redis.zrangebyscore('due', 0, Date.now(), 'LIMIT', 0, 1);
      if (job === undefined) return;
      try {
        const text = (await redis.hget(job, 'text'))!;
        await (hasBug ? redis.rpush('inbox:ann', text) : redis.hset('inbox:ann', job, text));
      } catch (error) {
        await redis.multi().hincrby(job, 'attempts', 1).hset(job, 'lastError', String(error)).exec();
        return;
      }
      await retry(() => redis.multi().zrem('due', job).del(job).exec());
    });
  },
  async run() {
    const redis = connect();
    const job = `job:${randomUUID()}`;
    await retry(() =>
      redis.multi().hset(job, { text: 'Welcome!', attempts: 0 }).zadd('due', Date.now(), job).exec(),
    );
    await poll(async () => (await redis.zcard('due')) === 0);
  },
};
