import assert from 'node:assert/strict';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry uses a coupon twice; the suite then sets the shared row back.',
  schema: `
    create table coupons (code text primary key, uses_left int, last_order int);
    insert into coupons values ('SPRING', 10, null);`,
  async run(hasBug) {
    const redeem = "update coupons set uses_left = uses_left - 1, last_order = $1 where code = 'SPRING'";
    await retry(() => query(hasBug ? redeem : `${redeem} and last_order is distinct from $1`, [42]));
    assert.deepEqual(await query('select last_order from coupons'), [{ last_order: 42 }]);
    await retry(() => query("update coupons set uses_left = 10, last_order = null where code = 'SPRING'"));
  },
};
