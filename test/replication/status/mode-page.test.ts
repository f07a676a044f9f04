import { expect, test } from 'vitest';
import { createGauge, readGauge } from '../../../src/replication/status/mode-page.ts';

test('a gauge reads the number at its path, and nothing else', () => {
  const gauge = createGauge('Hints', 'hints', ['hints', 'held']);
  expect([{ held: 0 }, { held: '2' }, null].map((hints) => readGauge(gauge, { hints }))).toEqual([
    0,
    null,
    null,
  ]);
});
