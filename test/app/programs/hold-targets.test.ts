import { expect, test } from 'vitest';
import { listTargets } from '../../../src/app/programs/drill/hold-queries.ts';

const sample = (during: string, after = '') => ({ during: during.split(''), after: after.split('') });
const list = (...samples: Parameters<typeof listTargets>) =>
  listTargets(...samples).map((target) => Object.values(target)[0] as unknown);

test('each kind that comes in both samples is one target, also that of a loop', () => {
  expect(list(sample('abbbc', 'pp'), sample('pabbc'))).toEqual(['a', 'b', 'c', 'p']);
});

test('each other request of a probe is a target, but a fast loop adds only a few', () => {
  expect(list(sample('a1'), sample('a234567'))).toEqual(['a', 1, 2, 3, 4, 5, 6]);
  expect(list(sample('a', '123456789'), sample('a'))).toEqual(['a', 1, 2, 3, 4]);
});
