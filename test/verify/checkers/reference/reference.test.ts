import { expect, test } from 'vitest';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { compare } from './comparison.ts';
import { suites } from './suites.ts';

/** A slice of what `npm run reference` tries. */
const histories = 400;

test.for(checkers)('$name agrees with the reference, and its witnesses are complete', (checker) => {
  const { valid, unknown, witnesses, disagreements } = compare(suites, checker, 1, histories, 4);
  expect(disagreements.slice(0, 1)).toEqual([]);
  expect(unknown).toBe(0);
  expect(Math.min(valid, witnesses)).toBeGreaterThan(0);
});
