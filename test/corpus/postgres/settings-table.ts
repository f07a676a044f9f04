import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry that starts over takes two seats, in a table of names and values that also has a random token.',
  schema: `
    create table settings (name text primary key, value text);
    insert into settings values ('plan', 'team'), ('free_seats', '25');`,
  async run(hasBug) {
    const token = randomBytes(20).toString('hex');
    await retry(() =>
      transaction(async (tx) => {
        const invited = await tx(
          "insert into settings values ('invite.ann', $1) on conflict do nothing returning name",
          [token],
        );
        if (!hasBug && invited.length === 0) return;
        const [seats] = await tx<{ value: string }>(
          "select value from settings where name = 'free_seats' for update",
        );
        await tx('update settings set value = $1 where name = $2', [Number(seats!.value) - 1, 'free_seats']);
      }),
    );
  },
};
