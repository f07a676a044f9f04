import { randomInt, randomUUID } from 'node:crypto';
import { fakeName, retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry reads a random balance again, and subtracts the price from it a second time.',
  schema: 'create table wallets (id uuid primary key, owner text, coins int);',
  async run(hasBug) {
    const id = randomUUID();
    const wallet = [id, fakeName(), randomInt(500, 100_000)];
    await retry(() => query('insert into wallets values ($1, $2, $3) on conflict do nothing', wallet));
    const read = async () =>
      (await query<{ coins: number }>('select coins from wallets where id = $1', [id]))[0]!.coins;
    let coins = await read();
    await retry(async (attempt) => {
      if (hasBug && attempt > 1) coins = await read();
      await query('update wallets set coins = $1 where id = $2 and coins = $3', [coins - 30, id, coins]);
    });
  },
};
