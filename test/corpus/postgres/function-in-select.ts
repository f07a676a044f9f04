import assert from 'node:assert/strict';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A SELECT is retried as if it only read, but it calls a function that pays; the suite then cleans up.',
  schema: `
    create table bills (id int primary key, cents int, paid boolean default false);
    create table payments (bill_id int, cents int);
    insert into bills values (1, 500), (2, 700);
    create function pay(bill int) returns int language sql as $$
      update bills set paid = true where id = bill;
      insert into payments select id, cents from bills where id = bill returning cents;
    $$;`,
  async run(hasBug) {
    await retry(() => query(`select id, pay(id) from bills ${hasBug ? '' : 'where not paid'}`));
    assert.deepEqual(await query('select id from bills where not paid'), []);
    await retry(() => query('truncate bills, payments'));
  },
};
