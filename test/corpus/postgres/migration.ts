import { type Query, query, transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

async function migrate(db: Query): Promise<void> {
  if ((await db("select 1 from migrations where name = 'prices-in-cents'")).length > 0) return;
  await db("alter table products add column if not exists currency text default 'EUR'");
  await db('update products set price = price * 100');
  await db("insert into migrations (name) values ('prices-in-cents')");
}

export const pair: Pair = {
  bug: 'A migration and its record are not in one transaction, so the next deployment converts the prices again.',
  schema: `
    create table migrations (name text primary key, applied_at timestamptz default now());
    create table products (sku text primary key, price bigint);
    insert into products values ('lamp', 40), ('desk', 250);`,
  async run(hasBug) {
    await (hasBug ? migrate(query) : transaction(migrate));
  },
};
