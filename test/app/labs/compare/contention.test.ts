import { expect, test } from 'vitest';
import { meterContention } from '../../../../src/app/labs/compare/contention.ts';

test('after a stall, the note calls every figure into question', () => {
  const endMeter = meterContention();
  // The thread waits without computing, as it does when other processes hold all cores.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  expect(endMeter()).toEqual([
    expect.stringMatching(
      /overloaded: .*replab stood still for .*too high, and the other figures unreliable/,
    ),
  ]);
});
