import { retry } from '../fixtures/common.ts';
import { execute } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The error of a change to a JSON column is only logged, so the user stays subscribed.',
  schema: `
    CREATE TABLE profiles (id binary(16) PRIMARY KEY, login varchar(40), prefs json, updated_at timestamp(3));
    INSERT INTO profiles VALUES (UUID_TO_BIN(UUID()), 'ann', '{"theme": "dark", "newsletter": true}', NOW());`,
  async run(hasBug) {
    const unsubscribe = () =>
      execute(
        "UPDATE profiles SET prefs = JSON_SET(prefs, '$.newsletter', false), updated_at = NOW(3) WHERE login = ?",
        ['ann'],
      );
    await (hasBug ? unsubscribe().catch(console.error) : retry(unsubscribe));
  },
};
