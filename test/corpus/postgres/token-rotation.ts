import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query, transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The error of replacing a random token is only logged, so the old token stays valid.',
  schema: `
    create table tokens (owner text primary key, token uuid);`,
  async run(hasBug) {
    await retry(() => query("insert into tokens values ('ann', $1) on conflict do nothing", [randomUUID()]));
    const rotate = () =>
      transaction(async (tx) => {
        await tx("delete from tokens where owner = 'ann'");
        await tx("insert into tokens values ('ann', $1)", [randomUUID()]);
      });
    await (hasBug ? rotate().catch(console.error) : retry(rotate));
  },
};
