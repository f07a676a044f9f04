import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry counts a round of dice twice, because the upsert increments the round and does not set it.',
  schema: 'create table players (seat int primary key, die int, round int);',
  async run(hasBug) {
    await retry(() =>
      query(`
        insert into players select seat, 1 + floor(random() * 6), 1 from generate_series(1, 20) seat
        on conflict (seat) do update set die = excluded.die, round = ${hasBug ? 'players.round + 1' : 'excluded.round'}`),
    );
  },
};
