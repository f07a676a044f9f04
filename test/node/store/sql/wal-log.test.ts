import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { put } from '../kit.ts';
import { createPair } from './sql-node.ts';

describe('a wal log', () => {
  test('keeps the files equal over checkpoints of its own, and after another program has changed one', () => {
    const [first, second] = createPair({ log: 'wal' });
    first.run('create table t (a)');
    for (let i = 0; i < 3; i += 1) first.run('insert into t values (randomblob(2500000))');
    // Its pages spill into the WAL, and stay there without a commit.
    first.try('insert into t values (randomblob(3000000)); select nonsense');
    first.run(put('a', '1'));
    second.follow(first);
    writeFileSync(join(second.dir, 'pages.db'), 'damaged');
    const [own, copy] = [first, second].map(({ store }) => store.checkpoint());
    expect(copy).toEqual({ ...own, file: join(second.dir, 'pages.db') });
    expect(readFileSync(copy!.file).equals(readFileSync(own!.file))).toBe(true);
    expect([second.select('select count(*) from t'), second.select('select * from kv')]).toEqual([
      [[3]],
      [['a', '1']],
    ]);
  });

  test('cannot be applied to pages of another size', () => {
    const [first, second] = createPair({ log: 'wal', 'page-size': 'n2=8192' });
    first.run(put('a', '1'));
    expect(second.follow(first)).toContain('pages of 8192 bytes');
  });
});
