import { expect, test } from 'vitest';
import { PassingMap } from '../../src/lib/passing-map.ts';

test('items stay, in their order, while many others pass', () => {
  const map = new PassingMap<number, string>();
  for (let key = 0; key < 1000; key += 1) {
    map.set(key, `v${key}`);
    if (key % 400 !== 7) map.delete(key);
  }
  expect(map.values()).toEqual(['v7', 'v407', 'v807']);
  expect([map.get(407), map.get(408)]).toEqual(['v407', undefined]);
});
