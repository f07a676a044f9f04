import { expect, test } from 'vitest';
import { createRng } from '../../../src/lib/rng.ts';
import { nemesisNames, planNemeses, type NemesisName } from '../../../src/verify/challenges/nemesis.ts';

const nodes = ['n0', 'n1', 'n2', 'n3', 'n4'];
const seeds = Array.from({ length: 100 }, (_, seed) => seed);

function plan(names: readonly NemesisName[], forMs: number, seed: number) {
  return planNemeses(names, 10_000, { nodes, forMs, rng: createRng(seed) });
}

test.for([1000, 20_000, 100_000])('in %i ms each kind occurs, one fault at a time, and all end', (forMs) => {
  for (const seed of seeds.slice(0, 30)) {
    const faults = plan(nemesisNames, forMs, seed);
    expect(new Set(faults.map(({ begin }) => begin.split(' ')[0]))).toEqual(new Set(nemesisNames));
    for (const [i, fault] of faults.entries()) {
      expect(fault.forMs).toBeLessThanOrEqual(13_000);
      expect(fault.atMs + fault.forMs).toBeLessThanOrEqual(faults[i + 1]?.atMs ?? forMs);
      expect(fault.begin).toMatch(/^(?:partition n\d(?:,n\d)?|kill n\d|pause n\d)$/);
    }
  }
});

test('a seed repeats its faults, and other seeds have other times and nodes', () => {
  expect(plan(['partition'], 20_000, 7)).toEqual(plan(['partition'], 20_000, 7));
  const firsts = seeds.map((seed) => plan(['partition'], 20_000, seed)[0]!);
  expect(new Set(firsts.map(({ atMs }) => atMs)).size).toBeGreaterThan(50);
  const sides = firsts.map(({ begin }) => begin.split(' ')[1]!.split(','));
  expect(new Set(sides.flat())).toEqual(new Set(nodes));
  expect(new Set(sides.map(({ length }) => length))).toEqual(new Set([1, 2]));
});

test('without a kind there is no fault', () => {
  expect(plan([], 20_000, 1)).toEqual([]);
});
