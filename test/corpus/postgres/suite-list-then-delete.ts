import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { fakeName, retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'Each attempt draws a new key for a ticket; the suite lists all tickets and deletes them one by one.',
  schema: 'create table tickets (id serial primary key, request uuid unique, reporter text, title text);',
  async run(hasBug) {
    const [request, reporter] = [randomUUID(), fakeName()];
    const [ticket] = await retry(() =>
      query<{ title: string }>(
        `insert into tickets (request, reporter, title) values ($1, $2, 'Printer jams')
         on conflict (request) do update set title = excluded.title returning *`,
        [hasBug ? randomUUID() : request, reporter],
      ),
    );
    assert.equal(ticket!.title, 'Printer jams');
    for (const { id } of await query('select id from tickets'))
      await retry(() => query('delete from tickets where id = $1', [id]));
  },
};
