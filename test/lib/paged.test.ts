import { expect, test } from 'vitest';
import { appendKept, dropCommon } from '../../src/lib/paged.ts';
import { fc } from '../support/property.ts';
import { packSmall } from '../support/small-pages.ts';

const values = fc.array(fc.constantFrom(1, 2, 3, '1', null, 'a\nb', 'é€😀', '\ud800'), { size: 'medium' });
const countIn = (list: readonly unknown[], value: unknown): number =>
  list.filter((one) => one === value).length;

test('dropCommon keeps each copy of the values that two lists have in different numbers, in order', async () => {
  await fc.assert(
    fc.property(values, values, values, fc.integer({ min: 4, max: 9 }), (shared, a, b, mostOpen) => {
      const [left, right] = [
        [...shared, ...a, ...shared],
        [...b, ...shared, ...shared],
      ];
      const isUnequal = (value: unknown): boolean => countIn(left, value) !== countIn(right, value);
      const expected = [left.filter(isUnequal), right.filter(isUnequal)];
      expect(dropCommon(packSmall(left), packSmall(right), { maxOpen: mostOpen })).toEqual(expected);
      expect(dropCommon(left, packSmall(right))).toEqual(expected);
    }),
    { numRuns: 15 },
  );
});

test('a deleted value changes only the pages around it', () => {
  const all = Array.from({ length: 1000 }, (_, n) => n);
  const [before, after] = [packSmall(all), packSmall(all.toSpliced(3, 1))];
  expect(before.pages!.length).toBeGreaterThan(100);
  expect(new Set(after.pages).difference(new Set(before.pages)).size).toBeLessThan(3);
  expect(dropCommon(before, after, { areUnique: true })).toEqual([[3], []]);
});

test('appendKept filters the second list', async () => {
  await fc.assert(
    fc.property(values, values, (first, second) => {
      const joined = appendKept(packSmall(first), packSmall(second), (value) => value !== 1);
      const expected = [...first, ...second.filter((value) => value !== 1)];
      expect([joined.length, ...joined]).toEqual([expected.length, ...expected]);
    }),
  );
});
