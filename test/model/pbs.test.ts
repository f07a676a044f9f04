import { expect, test } from 'vitest';
import { createRng } from '../../src/lib/rng.ts';
import { pbsPresets, predictStaleness } from '../../src/model/pbs.ts';

const published = Object.entries(pbsPresets).flatMap(([name, preset]) =>
  Object.entries(preset.paperPercent).map(([sizes, percent]) => ({ name, preset, sizes, percent })),
);

test.for(published)('$name with $sizes is within a point of the paper', ({ preset, sizes, percent }) => {
  const [n = 0, w = 0, r = 0] = sizes.split(' ').map(Number);
  expect(
    Math.abs(predictStaleness({ n, w, r }, preset, 40_000, createRng(1)).percent - percent),
  ).toBeLessThan(1);
});

test('quorums that overlap are never stale', () => {
  expect(predictStaleness({ n: 5, w: 2, r: 4 }, pbsPresets.disk, 5000, createRng(1))).toMatchObject({
    percent: 100,
    sureMs: 0,
  });
});
