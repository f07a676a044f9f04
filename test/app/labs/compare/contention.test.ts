import { expect, onTestFinished, test, vi } from 'vitest';
import { meterContention } from '../../../../src/app/labs/compare/contention.ts';

test('after a stall, the note calls every figure into question', () => {
  const endMeter = meterContention();
  // Time passes while the thread does not compute, as it does when other processes hold all cores.
  const laterMs = performance.now() + 5000;
  const clock = vi.spyOn(performance, 'now').mockReturnValue(laterMs);
  onTestFinished(() => clock.mockRestore());
  expect(endMeter()).toEqual([
    expect.stringMatching(
      /overloaded: .*replab stood still for .*too high, and the other figures unreliable/,
    ),
  ]);
});
