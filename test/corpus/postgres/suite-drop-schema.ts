import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'An import starts over after an error, in a schema with a random name that the suite drops.',
  async run(hasBug) {
    const schema = `test_${randomBytes(4).toString('hex')}`;
    await retry(() =>
      query(
        `create schema if not exists ${schema}; create table if not exists ${schema}.contacts (name text)`,
      ),
    );
    await retry(async () => {
      const imported = hasBug ? 0 : (await query(`select 1 from ${schema}.contacts`)).length;
      for (const name of ['Ann', 'Bob'].slice(imported))
        await query(`insert into ${schema}.contacts values ($1)`, [name]);
    });
    await retry(() => query(`drop schema if exists ${schema} cascade`));
  },
};
