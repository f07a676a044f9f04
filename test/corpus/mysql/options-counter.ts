import { randomBytes } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { execute, select } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry lowers a counter twice, in a table of options that also has a random salt.',
  schema: `
    CREATE TABLE wp_options (
      option_id bigint unsigned AUTO_INCREMENT PRIMARY KEY, option_name varchar(191) UNIQUE, option_value longtext);
    INSERT INTO wp_options (option_name, option_value) VALUES ('blogname', 'Shop'), ('tickets_left', '100');`,
  match: 'tickets_left',
  async run(hasBug) {
    const salt = randomBytes(24).toString('base64');
    await retry(() =>
      execute("INSERT IGNORE INTO `wp_options` (`option_name`, `option_value`) VALUES ('nonce_salt', ?)", [
        salt,
      ]),
    );
    const [left] = await select<{ option_value: string }>(
      "SELECT option_value FROM wp_options WHERE option_name = 'tickets_left' LIMIT 1",
    );
    const sell =
      "UPDATE `wp_options` SET `option_value` = `option_value` - 1 WHERE `option_name` = 'tickets_left'";
    await retry(() =>
      hasBug ? execute(sell) : execute(`${sell} AND option_value = ?`, [left!.option_value]),
    );
  },
};
