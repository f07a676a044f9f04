import { randomUUID } from 'node:crypto';
import { poll, retry, work } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A worker gets a job from Redis again if its acknowledgement is lost, and inserts a second invoice.',
  with: 'redis',
  schema: 'create table invoices (id uuid primary key, customer text, cents int);',
  async serve(hasBug) {
    const redis = connect();
    await work(async () => {
      const payload = await redis.lindex('queue:billing', 0);
      if (payload === null) return;
      const job = JSON.parse(payload) as { id: string; customer: string; cents: number };
      const invoice = [hasBug ? randomUUID() : job.id, job.customer, job.cents];
      await retry(() => query('insert into invoices values ($1, $2, $3) on conflict do nothing', invoice));
      await redis.lrem('queue:billing', 1, payload);
    });
  },
  async run() {
    const redis = connect();
    const payload = JSON.stringify({ id: randomUUID(), customer: 'ann', cents: 1900 });
    await retry(() => redis.rpush('queue:billing', payload));
    await poll(async () => (await redis.llen('queue:billing')) === 0);
  },
};
