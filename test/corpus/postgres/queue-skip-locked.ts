import { retry } from '../fixtures/common.ts';
import { query, transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The handler writes outside the transaction that takes its job, so the job can run again.',
  schema: `
    create table jobs (id serial primary key, member text, points int);
    create table members (name text primary key, points int);
    insert into members values ('ann', 100);
    insert into jobs (member, points) values ('ann', 20);`,
  async run(hasBug) {
    await retry(() =>
      transaction(async (tx) => {
        const [job] = await tx<{ id: number; member: string; points: number }>(
          'select * from jobs order by id limit 1 for update skip locked',
        );
        if (!job) {
          // The session of a broken connection can hold its lock a moment longer.
          if ((await tx('select 1 from jobs')).length > 0) throw new Error('all jobs are locked');
          return;
        }
        await (hasBug ? query : tx)('update members set points = points + $1 where name = $2', [
          job.points,
          job.member,
        ]);
        await tx('delete from jobs where id = $1', [job.id]);
      }),
    );
  },
};
