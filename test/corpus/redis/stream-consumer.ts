import { retry } from '../fixtures/common.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

type Reply = [stream: string, entries: [id: string, fields: string[]][]][] | null;

export const pair: Pair = {
  bug: 'A consumer adds a sale to the total and acknowledges it in two steps, so it can count a pending sale again.',
  schema: `
    XADD sales 1-0 cents 250
    XGROUP CREATE sales totals 0`,
  async run(hasBug) {
    const redis = connect();
    const read = async (from: string) =>
      (
        (await redis.xreadgroup('GROUP', 'totals', 'worker', 'COUNT', 1, 'STREAMS', 'sales', from)) as Reply
      )?.[0]?.[1][0];
    await retry(async (attempt) => {
      const pending = attempt > 1 ? await read('0') : undefined;
      const entry = pending ?? (await read('>'));
      if (!entry) return;
      const [id, [, cents]] = entry;
      if (hasBug) {
        await redis.incrby('revenue', cents!);
        await redis.xack('sales', 'totals', id);
      } else await redis.multi().incrby('revenue', cents!).xack('sales', 'totals', id).exec();
    });
  },
};
