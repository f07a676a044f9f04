import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry of a function in a CTE grants a bonus twice, on top of random credits.',
  schema: `
    create table customers (id int primary key, credits int, has_bonus boolean default false);
    create function grant_bonus(customer int) returns int language sql as $$
      update customers set credits = credits + 25, has_bonus = true where id = customer returning credits;
    $$;`,
  async run(hasBug) {
    const credits = randomInt(10_000);
    await retry(() => query('insert into customers values (1, $1) on conflict do nothing', [credits]));
    await retry(() =>
      query(`
        with granted as (select id, grant_bonus(id) as credits from customers ${hasBug ? '' : 'where not has_bonus'})
        select count(*), sum(credits) from granted`),
    );
  },
};
