import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A worker pops a job without keeping it in a second list, so a lost reply loses the job.',
  schema: 'RPUSH waiting report-may',
  async run(hasBug) {
    const redis = connect();
    const take = async () =>
      hasBug
        ? redis.lpop('waiting')
        : ((await redis.lindex('active', 0)) ?? redis.lmove('waiting', 'active', 'LEFT', 'RIGHT'));
    const job = await retry(take);
    if (job === null) return;
    await retry(() => redis.multi().hset('reports', job, 'ready').lrem('active', 1, job).exec());
  },
};
