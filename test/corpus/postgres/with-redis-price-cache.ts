import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The cache is invalidated only if the UPDATE changed a row, so the old price stays after a lost reply.',
  with: 'redis',
  cache: 'price:*',
  schema: `
    create table products (id int primary key, name text, cents int);
    insert into products values (7, 'lamp', 4000);`,
  async run(hasBug) {
    const redis = connect();
    const getPrice = async (id: number) => {
      const cached = await redis.get(`price:${id}`).catch(() => null);
      if (cached !== null) return Number(cached);
      const [product] = await query<{ cents: number }>('select cents from products where id = $1', [id]);
      await redis.set(`price:${id}`, product!.cents, 'EX', 3600).catch(console.error);
      return product!.cents;
    };
    const setPrice = async (id: number, cents: number) => {
      const changed = await retry(() =>
        query('update products set cents = $2 where id = $1 and cents <> $2 returning id', [id, cents]),
      );
      if (hasBug && changed.length === 0) return;
      await retry(() => redis.del(`price:${id}`));
    };
    console.log('before:', await getPrice(7));
    await setPrice(7, 4500);
    console.log('after:', await getPrice(7));
  },
};
