import { retry } from '../fixtures/common.ts';
import { execute } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A retried upsert adds the usage of a day to the total, where it should replace the total.',
  schema: `
    CREATE TABLE requests (tenant varchar(20), bytes int);
    CREATE TABLE daily_usage (tenant varchar(20), day date, bytes bigint, PRIMARY KEY (tenant, day));
    INSERT INTO requests VALUES ('acme', 300), ('acme', 450), ('globex', 80);`,
  async run(hasBug) {
    await retry(() =>
      execute(`
        INSERT INTO daily_usage (tenant, day, bytes)
        SELECT * FROM (SELECT tenant, CURDATE(), SUM(bytes) AS total FROM requests GROUP BY tenant) AS sums
        ON DUPLICATE KEY UPDATE bytes = ${hasBug ? 'bytes + total' : 'total'}`),
    );
  },
};
