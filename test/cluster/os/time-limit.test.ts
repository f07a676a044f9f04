import { expect, test } from 'vitest';
import { computeWithin } from '../../../src/cluster/os/time-limit.ts';
import { longLimitMs } from '../../support/limits.ts';

const tooSlow = () => new Error('too slow');

test('endless work is stopped, and other work gives its own result or error', () => {
  expect(() => computeWithin(20, () => /(a+)+b/.test('a'.repeat(100)), tooSlow)).toThrow('too slow');
  expect(computeWithin(longLimitMs, () => 7, tooSlow)).toBe(7);
  expect(() => computeWithin(longLimitMs, () => BigInt('x'), tooSlow)).toThrow(SyntaxError);
});
