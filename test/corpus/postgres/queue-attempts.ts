import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The queue retries a job whose handler is not idempotent.',
  schema: `
    create table jobs (id serial primary key, payload jsonb, attempts int default 0, last_error text, run_at timestamptz default now());
    create table invoices (id serial primary key, order_no int, job_id int unique);
    insert into jobs (payload) values ('{"order": 42}');`,
  async run(hasBug) {
    for (;;) {
      const [job] = await retry(() =>
        query<{ id: number; payload: { order: number } }>(`
          update jobs set attempts = attempts + 1
          where id = (select id from jobs order by run_at limit 1) returning *`),
      );
      if (!job) return;
      try {
        if (hasBug) await query('insert into invoices (order_no) values ($1)', [job.payload.order]);
        else
          await query('insert into invoices (order_no, job_id) values ($1, $2) on conflict do nothing', [
            job.payload.order,
            job.id,
          ]);
        await query('delete from jobs where id = $1', [job.id]);
      } catch (error) {
        await query('update jobs set last_error = $2, run_at = now() where id = $1', [job.id, String(error)]);
      }
    }
  },
};
