import { expect, test, vi } from 'vitest';
import {
  findClockReadings,
  isStampedBetween,
  outrunsClock,
} from '../../../../../src/app/testing/sweep/datasets/clock.ts';
import { nowMs, stamp } from './builders.ts';

/** The sweep starts on 2027-01-15 at 08:00:00 UTC. The clean runs end 2 s later, and the compared run 100 s later. */
const span = { startMs: nowMs, cleanMs: nowMs + 2000, endMs: nowMs + 100_000 };

test.for([
  ['the elapsed time and a second', '08:00:01', '08:01:42', true],
  ['more than that', '08:00:01', '08:01:43', false],
  ['no step', '08:00:01', '08:00:01', false],
  ['a step back', '20270115080002', '20270115080001', false],
  ['a reading a second after the clean runs', '08:00:03', '08:00:10', true],
  ['a time that no clean run can have read', '08:00:04', '08:00:10', false],
  ['an interval that has doubled', '00:01:00', '00:02:00', false],
  ['a date with its time', '20270115080001', '20270115080030', true],
  ['a number that is no date', '20270115080001', '20270115080061', false],
  ['a deadline in seconds', '1863072000', '1863072010', true],
  ['a deadline in milliseconds', '1863072000000', '1863072010000', true],
  ['a deadline in another form', '1863072000', '20290114080010', false],
  ['a deadline in less than 11 years', '2146895940', '2146895999', true],
  ['a later one', '2146895940', '2146896000', false],
  ['a Unix time in the past', '1700000040', '1700000050', false],
  ['the next window of 100 s', '18000000', '18000001', true],
  ['the next window of 70 s', '25714285', '25714286', true],
  ['a window that has not begun', '18000000', '18000002', false],
  ['a window that ended before the sweep', '17999999', '18000000', false],
] as const)('whether the clock explains %s: %s becomes %s', ([, clean, found, expected]) => {
  vi.stubEnv('TZ', 'UTC');
  expect(findClockReadings(found, clean, span)).toEqual(new Set(expected ? [found, clean] : []));
});

const hour = 3600;

test.for([
  [30, 160, false],
  [30, 161, true],
  [30, -60, false],
  [30, -61, true],
  [0, hour, true],
] as const)(
  'with a slack of 60 s, a timestamp at second %i that moves by %i s outruns the clock: %s',
  (row) => {
    const [second, step, expected] = row;
    const cleanMs = nowMs + second * 1000;
    expect(outrunsClock(cleanMs + step * 1000, cleanMs, span, 60_000)).toBe(expected);
  },
);

test.for([
  [0, hour, false],
  [-1, 25 * hour, false],
  [-2, hour, true],
  [0, 25 * hour + 60, true],
  [0, hour + 1, true],
  [0, -hour, true],
] as const)(
  'if the hour turns in a sweep, a timestamp at second %i that jumps by %i s outruns the clock: %s',
  (row) => {
    const [second, step, expected] = row;
    const cleanMs = nowMs + second * 1000;
    expect(outrunsClock(cleanMs + step * 1000, cleanMs, { ...span, startMs: nowMs - 5000 }, 60_000)).toBe(
      expected,
    );
  },
);

test('a timestamp of a run lies less than a minute before its start, or at most a second after its end', () => {
  vi.stubEnv('TZ', 'UTC');
  const isBetween = (seconds: number) => isStampedBetween(stamp(seconds), nowMs, nowMs + 10_000);
  expect([-60, -59, 11, 12].filter(isBetween)).toEqual([-59, 11]);
});
