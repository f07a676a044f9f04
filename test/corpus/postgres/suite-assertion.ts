import assert from 'node:assert/strict';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'The code under test swallows the error of its write; the assertion fails, and the suite truncates.',
  schema: 'create table tags (id serial primary key, label text unique);',
  async run(hasBug) {
    const addTag = () => query('insert into tags (label) values ($1) on conflict do nothing', ['urgent']);
    try {
      await (hasBug ? addTag().catch(console.error) : retry(addTag));
      assert.deepEqual(await query('select label from tags'), [{ label: 'urgent' }]);
    } finally {
      await retry(() => query('truncate tags restart identity cascade'));
    }
  },
};
