import { retry } from '../fixtures/common.ts';
import { execute } from '../fixtures/mysql.ts';
import { connect } from '../fixtures/redis.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A webhook is marked as seen in Redis before its INSERT, so the retry skips the payment.',
  with: 'redis',
  schema: 'CREATE TABLE payments (event_id varchar(64) PRIMARY KEY, cents int);',
  async run(hasBug) {
    const redis = connect();
    const event = { id: 'evt_1042', cents: 2500 };
    const marker = `seen:${event.id}`;
    const mark = () => redis.set(marker, 1, 'EX', 86_400, 'NX');
    const record = () => execute('INSERT IGNORE INTO payments VALUES (?, ?)', [event.id, event.cents]);
    await retry(async () => {
      if (hasBug) {
        if (await mark()) await record();
      } else if (!(await redis.exists(marker))) {
        await record();
        await mark();
      }
    });
  },
};
