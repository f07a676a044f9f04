import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry of the whole transaction books a transfer twice, because it does not look for the reference.',
  schema: `
    create table transfers (id bigint generated always as identity primary key, reference text);
    create table entries (transfer_id bigint references transfers, account text, cents bigint);`,
  async run(hasBug) {
    const cents = randomInt(100, 100_000);
    await retry(() =>
      transaction(async (tx) => {
        await tx('select pg_advisory_xact_lock(hashtext($1))', ['rent-may']);
        if (!hasBug && (await tx('select 1 from transfers where reference = $1', ['rent-may'])).length > 0)
          return;
        const [transfer] = await tx<{ id: string }>(
          'insert into transfers (reference) values ($1) returning id',
          ['rent-may'],
        );
        await tx("insert into entries values ($1, 'ann', $2), ($1, 'bob', $3)", [
          transfer!.id,
          -cents,
          cents,
        ]);
      }),
    );
  },
};
