import { expect, test } from 'vitest';
import { knowNoEpoch } from '../../../../src/modes/single-leader/operator/first-leaders.ts';
import type { AnsweredNode } from '../../../../src/replication/single-leader/operator/promotion.ts';

function heard(...numbers: readonly number[]): readonly AnsweredNode[] {
  return numbers.map(
    (number, i) => ({ id: `n${i + 1}`, status: { epoch: { number, disk: 1 } } }) as AnsweredNode,
  );
}

test.for([
  ['all have answered and none has heard of any', heard(0, 0, 0), true],
  ['one has', heard(0, 2), false],
  ['a node that may know more is silent: its data may be all there are', heard(0, 0), null],
  ['nobody answers', heard(), null],
] as const)('a cluster that knows no epoch: %s', ([, answered, expected]) => {
  expect(knowNoEpoch(3, answered)).toBe(expected);
});
