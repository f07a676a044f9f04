import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The error of saving an email address is only logged, in a table whose values also hold a session token.',
  schema: `
    create table user_meta (id serial primary key, user_id int, key text, value text, unique (user_id, key));
    insert into user_meta (user_id, key, value) values (1, 'email', 'ann@old.example');`,
  async run(hasBug) {
    const save = (key: string, value: string) =>
      query(
        `insert into user_meta (user_id, key, value) values (1, $1, $2)
         on conflict (user_id, key) do update set value = excluded.value`,
        [key, value],
      );
    await retry(() => save('session', randomBytes(16).toString('base64url')));
    const saveEmail = () => save('email', 'ann@new.example');
    await (hasBug ? saveEmail().catch(console.error) : retry(saveEmail));
  },
};
