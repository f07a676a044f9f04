import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry appends an item to a JSON array twice.',
  schema: `
    create table carts (id int primary key, doc jsonb);
    insert into carts values (1, '{"currency": "EUR", "items": []}');`,
  async run(hasBug) {
    const items = JSON.stringify([{ lineId: randomUUID(), sku: 'lamp', addedAt: new Date() }]);
    const add = "update carts set doc = jsonb_set(doc, '{items}', (doc->'items') || $1::jsonb) where id = 1";
    await retry(() => query(hasBug ? add : `${add} and not doc->'items' @> $1::jsonb`, [items]));
  },
};
