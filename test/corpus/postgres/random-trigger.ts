import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A trigger charges a random balance at each update of a paid order, so also at a retry.',
  schema: `
    create table accounts (id int primary key, balance int, updated_at timestamptz);
    create table orders (id int primary key, paid bool); insert into orders values (1, false);
    create function charge() returns trigger language plpgsql as $$ begin
      update accounts set updated_at = now(),
        balance = balance - case when old.paid and current_setting('shop.once')::bool then 0 else 10 end;
      return new; end $$;
    create trigger charge after update on orders for each row execute function charge();`,
  async run(hasBug) {
    const balance = randomInt(1000, 900_000);
    await retry(() => query('insert into accounts values (1, $1) on conflict do nothing', [balance]));
    await retry(() => query(`set shop.once = ${!hasBug}; update orders set paid = true where id = 1`));
  },
};
