import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'Concurrent requests each take a seat even if their booking already exists.',
  schema: `
    create table shows (id int primary key, seats int);
    create table bookings (id serial primary key, request uuid unique, guest text);
    insert into shows values (1, 50);`,
  async run(hasBug) {
    const book = (guest: string, request: string) =>
      retry(() =>
        query(
          `with booked as (insert into bookings (request, guest) values ($1, $2) on conflict do nothing returning id)
           update shows set seats = seats - ${hasBug ? '1' : '(select count(*) from booked)'} where id = 1`,
          [request, guest],
        ),
      );
    await Promise.all(['ann', 'bob', 'cy'].map((guest) => book(guest, randomUUID())));
  },
};
