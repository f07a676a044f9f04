import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { execute } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retry takes a shipment from a random stock again, because it does not check the state of the shipment.',
  schema: `
    CREATE TABLE stock (sku varchar(20) PRIMARY KEY, on_hand int);
    CREATE TABLE shipments (id int PRIMARY KEY, sku varchar(20), quantity int, state enum('open', 'sent'));
    INSERT INTO shipments VALUES (1, 'lamp', 3, 'open');`,
  match: 'shipments',
  async run(hasBug) {
    const onHand = randomInt(100, 10_000);
    await retry(() => execute("REPLACE INTO stock VALUES ('lamp', ?)", [onHand]));
    await retry(() =>
      execute(`
        UPDATE shipments h JOIN stock s ON s.sku = h.sku
        SET s.on_hand = s.on_hand - h.quantity, h.state = 'sent'
        WHERE h.id = 1 ${hasBug ? '' : "AND h.state = 'open'"}`),
    );
  },
};
