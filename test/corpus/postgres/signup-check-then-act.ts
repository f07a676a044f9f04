import { randomBytes, randomInt } from 'node:crypto';
import { fakeName, retry } from '../fixtures/common.ts';
import { type Query, query, transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry sees that the user exists, and skips the workspace that the first attempt did not create.',
  schema: `
    create table users (id serial primary key, email text unique, name text, salt text);
    create table workspaces (id serial primary key, owner_id int references users, title text);`,
  async run(hasBug) {
    const name = fakeName();
    const email = `${name.toLowerCase().replace(' ', '.')}${randomInt(100)}@example.com`;
    const signUp = async (db: Query) => {
      if ((await db('select 1 from users where email = $1', [email])).length > 0) return;
      const [user] = await db<{ id: number }>(
        'insert into users (email, name, salt) values ($1, $2, $3) returning id',
        [email, name, randomBytes(16).toString('hex')],
      );
      await db('insert into workspaces (owner_id, title) values ($1, $2)', [user!.id, `${name}'s workspace`]);
    };
    await retry(() => (hasBug ? signUp(query) : transaction(signUp)));
  },
};
