import { expect, test } from 'vitest';
import { differUnderOneId } from '../../../../src/modes/leaderless/servers/repair.ts';

function holding(hashes: Record<string, number>) {
  const versions = { ids: Object.keys(hashes), hashes: Object.values(hashes) };
  return new Map([['part', new Map([['key', versions]])]]);
}

test('two values of one version count, whichever siblings only one server has', () => {
  const one = holding({ '1-a': 1, '2-b': 2 });
  expect(differUnderOneId(one, holding({ '3-b': 3, '1-a': 9 }))).toBe(true);
  expect(differUnderOneId(one, holding({ '3-b': 3, '1-a': 1 }))).toBe(false);
  expect(differUnderOneId(one, new Map())).toBe(false);
});
