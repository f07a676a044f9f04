import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'After an error, a fallback with another statement debits a random balance again.',
  schema: `
    create table accounts (id int primary key, balance int, last_order int);`,
  async run(hasBug) {
    const balance = randomInt(1000, 900_000);
    await retry(() => query('insert into accounts values (1, $1, 0) on conflict do nothing', [balance]));
    const debit = 'update accounts set balance = balance - 10, last_order = 7';
    await query(debit).catch(() => query(`${debit} where ${hasBug ? 'id = 1' : 'last_order <> 7'}`));
  },
};
