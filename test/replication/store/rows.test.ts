import { expect, test } from 'vitest';
import { pairHash, rowHash } from '../../../src/replication/store/rows.ts';

test('a pair has the hash of its row, whatever character its key or its value contains', () => {
  const texts = Array.from({ length: 0x10000 }, (_, unit) => `a${String.fromCharCode(unit)}`);
  const differs = (key: string, value: string) => pairHash(key, value) !== rowHash('kv', { key, value });
  expect([...texts, '', '😀'].filter((text) => differs(text, 'v') || differs('k', text))).toEqual([]);
});
