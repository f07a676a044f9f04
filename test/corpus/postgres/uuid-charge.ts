import { randomInt, randomUUID } from 'node:crypto';
import postgres from 'postgres';
import { fakeName, retry, url } from '../fixtures/common.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'Each attempt draws a new idempotency key.',
  schema:
    'create table charges (id uuid primary key, customer text, cents int, created_at timestamptz default now());',
  async run(hasBug) {
    const sql = postgres(url('DATABASE_URL'), { max: 1 });
    const charge = { id: randomUUID(), customer: fakeName(), cents: randomInt(100, 50_000) };
    await retry(async () => {
      if (hasBug) charge.id = randomUUID();
      await sql`insert into charges ${sql(charge)} on conflict (id) do nothing`;
    });
  },
};
