import { fakeName, retry } from '../fixtures/common.ts';
import { execute } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The database layer reconnects and sends an INSERT again, where it should report the error.',
  schema: `
    CREATE TABLE comments (
      id bigint AUTO_INCREMENT PRIMARY KEY, post_id bigint, author tinytext, content text, created datetime);`,
  async run(hasBug) {
    const values = [7, fakeName(), "That's a fine post."];
    const post = () =>
      execute(
        'INSERT INTO `comments` (`post_id`, `author`, `content`, `created`) VALUES (?, ?, ?, NOW())',
        values,
      );
    await (hasBug ? retry(post) : post());
  },
};
