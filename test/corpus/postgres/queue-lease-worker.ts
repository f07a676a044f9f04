import { randomUUID } from 'node:crypto';
import { poll, retry, work } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A worker logs the error of its handler, and marks the job as done.',
  schema: `
    create table tasks (id uuid primary key, file text, state text default 'ready', attempts int default 0, locked_by text, locked_until timestamptz);
    create table thumbnails (file text primary key, width int);`,
  serve: (hasBug) =>
    work(async () => {
      const [task] = await query<{ id: string; file: string }>(
        `update tasks set attempts = attempts + 1, locked_by = $1, locked_until = now() + interval '300 ms'
         where id = (
           select id from tasks where state = 'ready' and (locked_until is null or locked_until < now())
           limit 1 for update skip locked)
         returning id, file`,
        [`worker-${process.pid}`],
      );
      if (!task) return;
      const saved = query('insert into thumbnails values ($1, 128) on conflict do nothing', [task.file]);
      await (hasBug ? saved.catch(console.error) : saved);
      await query("update tasks set state = 'done', locked_by = null, locked_until = null where id = $1", [
        task.id,
      ]);
    }),
  async run() {
    const id = randomUUID();
    await retry(() =>
      query("insert into tasks (id, file) values ($1, 'cat.png') on conflict do nothing", [id]),
    );
    await poll(async () => (await query("select 1 from tasks where state <> 'done'")).length === 0);
  },
};
