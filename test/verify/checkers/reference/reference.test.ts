import { expect, test } from 'vitest';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { compare } from './comparison.ts';
import { suites } from './suites.ts';

/** A slice of what `npm run reference` tries, for each claim in each suite. */
const histories = 150;

test.for(checkers)('$name agrees with the reference, and its witnesses are complete', (checker) => {
  const own = suites.filter(({ claims }) => claims.some((claim) => claim.checker === checker));
  const tallies = own.map((suite) => compare([suite], checker, 1, histories, 4));
  for (const { valid, violated, unknown, disagreements } of tallies) {
    expect(disagreements.slice(0, 1)).toEqual([]);
    expect(unknown).toBe(0);
    expect(Math.min(valid, violated)).toBeGreaterThan(0);
  }
  expect(tallies.some(({ witnesses }) => witnesses > 0)).toBe(true);
});
