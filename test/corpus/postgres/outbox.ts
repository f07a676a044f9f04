import { type Query, query, transaction } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

async function placeOrder(db: Query): Promise<void> {
  const [order] = await db<{ id: string }>('insert into orders (item) values ($1) returning id', ['lamp']);
  await db('insert into outbox (topic, payload) values ($1, $2)', ['order.placed', { orderId: order!.id }]);
}

export const pair: Pair = {
  bug: 'An order and its message are not in one transaction, so a failure leaves an order that nobody hears of.',
  schema: `
    create table orders (id bigserial primary key, item text);
    create table outbox (id uuid primary key default gen_random_uuid(), topic text, payload jsonb);`,
  async run(hasBug) {
    await (hasBug ? placeOrder(query) : transaction(placeOrder));
  },
};
