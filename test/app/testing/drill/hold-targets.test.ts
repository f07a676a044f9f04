import { expect, test } from 'vitest';
import { listOtherTargets, listStableTargets } from '../../../../src/app/testing/drill/hold-targets.ts';

const sample = (idle: string, ...probes: string[]) => ({
  idle: idle.split(''),
  probes: probes.map((one) => one.split('')),
});

test.for([
  ['each request of a kind that two probes send', sample('', 'abbx', 'ay', 'ab'), 'a1 b1 b2'],
  ['a loop that no probe has met', sample('ppq', 'a', 'a'), 'a1 p1'],
  ['only a few turns of a loop', sample('ppppppp', 'pppppp', 'p'), 'p1 p2 p3'],
  ['only a few of as many turns as a probe has', sample('ppppp', 'ppppp', 'p'), 'p1 p2 p3'],
  ['all requests of a probe that look like a loop', sample('pp', 'ppppp', 'ppppp'), 'p1 p2 p3 p4 p5'],
  ['only the first of many equal requests', sample('', 'a'.repeat(99), 'a'), 'a1 a2 a3 a4 a5 a6 a7 a8'],
] as const)('the stable targets are %s', ([, samples, expected]) => {
  expect(
    listStableTargets(samples)
      .map(({ kind, nth }) => kind + nth)
      .join(' '),
  ).toBe(expected);
});

test('a kind that the proxy has not held counts as another request, although it seemed stable', () => {
  expect(listOtherTargets(sample('', 'abx', 'aby'), new Set('a'))).toEqual([
    { except: ['a'], nth: 1 },
    { except: ['a'], nth: 2 },
  ]);
});

test('a fast loop with changing requests adds only a few targets', () => {
  expect(listOtherTargets(sample('123456789', 'a', 'a'), new Set('a'))).toHaveLength(3);
});
