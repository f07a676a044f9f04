import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retried upsert looks idempotent, but fires the trigger that counts likes again.',
  schema: `
    create table posts (id int primary key, likes int);
    create table likes (post_id int, login text, liked_at timestamptz, primary key (post_id, login));
    insert into posts values (1, 8);
    create function count_like() returns trigger language plpgsql as $$
      begin update posts set likes = likes + 1 where id = new.post_id; return new; end $$;
    create trigger count_like after insert or update on likes for each row execute function count_like();`,
  async run(hasBug) {
    const action = hasBug ? 'update set liked_at = now()' : 'nothing';
    await retry(() =>
      query(`insert into likes values (1, $1, now()) on conflict (post_id, login) do ${action}`, ['ann']),
    );
  },
};
