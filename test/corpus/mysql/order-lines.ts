import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { transaction } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'Each attempt draws a new order reference, so the unique key does not stop a second order.',
  schema: `
    CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, reference char(12) UNIQUE, total decimal(8, 2));
    CREATE TABLE order_lines (order_id int, sku varchar(20), FOREIGN KEY (order_id) REFERENCES orders (id));`,
  async run(hasBug) {
    const newReference = () => randomBytes(6).toString('hex');
    const reference = newReference();
    await retry(() =>
      transaction(async (tx) => {
        const { affectedRows, insertId } = await tx(
          'INSERT IGNORE INTO orders (reference, total) VALUES (?, ?)',
          [hasBug ? newReference() : reference, '59.90'],
        );
        if (affectedRows === 0) return;
        for (const sku of ['lamp', 'bulb'])
          await tx('INSERT INTO order_lines VALUES (?, ?)', [insertId, sku]);
      }),
    );
  },
};
