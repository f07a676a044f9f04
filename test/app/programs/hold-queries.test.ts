import { expect, test } from 'vitest';
import { listPlaces } from '../../../src/app/programs/drill/hold-queries.ts';

const list = (...requests: number[]) => listPlaces(requests).map(({ nth, skip }) => `${nth}+${skip}`);

test('each request of a probe gets a place, and the last of each connection comes first', () => {
  expect(list(1)).toEqual(['1+0']);
  expect(list(2, 1, 2)).toEqual(['2+1', '1+1', '2+0', '1+2', '1+0']);
});

test('a long connection hides neither a short one nor the first request', () => {
  expect(list(3, 50)).toHaveLength(12);
  expect(list(3, 50).slice(0, 2)).toEqual(['50+0', '3+0']);
  expect(list(50).at(-1)).toBe('1+0');
});
