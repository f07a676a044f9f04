import assert from 'node:assert/strict';
import { fakeName, retry } from '../fixtures/common.ts';
import { execute, select } from '../fixtures/mysql.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry stores a vote twice in a table without a key, which the suite then empties.',
  schema: 'CREATE TABLE votes (poll int, voter varchar(40), choice varchar(10));',
  async run(hasBug) {
    const voter = fakeName();
    const hasVoted = async () =>
      (await select('SELECT 1 FROM votes WHERE poll = 1 AND voter = ?', [voter])).length > 0;
    await retry(async () => {
      if (hasBug || !(await hasVoted()))
        await execute("INSERT INTO votes SET poll = 1, voter = ?, choice = 'yes'", [voter]);
    });
    assert.ok(await hasVoted());
    await retry(() => execute('DELETE FROM votes'));
  },
};
