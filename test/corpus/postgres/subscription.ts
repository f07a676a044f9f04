import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry extends a subscription by two months.',
  schema: `
    create table subscriptions (id int primary key, plan text, paid_until timestamptz, last_invoice text);
    insert into subscriptions values (1, 'pro', now() + interval '3 days', 'in_1');`,
  async run(hasBug) {
    const renew =
      "update subscriptions set paid_until = paid_until + interval '1 month', last_invoice = $1 where id = 1";
    await retry(() => query(hasBug ? renew : `${renew} and last_invoice <> $1`, ['in_2']));
  },
};
