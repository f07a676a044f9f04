import { randomInt } from 'node:crypto';
import { fakeName, retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry charges a monthly fee twice to an account whose fixture has a random balance.',
  schema:
    'create table accounts (id int primary key, owner text, balance numeric(12, 2), billed_period int);',
  async run(hasBug) {
    const account = [fakeName(), randomInt(10_000, 900_000) / 100];
    await retry(() => query('insert into accounts values (1, $1, $2, 0) on conflict do nothing', account));
    const bill = 'update accounts set balance = balance - $1, billed_period = $2 where id = 1';
    await retry(() => query(hasBug ? bill : `${bill} and billed_period < $2`, ['4.90', 1]));
  },
};
