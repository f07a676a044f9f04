import { expect, test } from 'vitest';
import { lostWrites } from '../../../../src/verify/checkers/losses/lost-writes.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { lanes } from '../lanes.ts';
import { describeTwins, never } from '../session-suite.ts';

describeTwins(lostWrites, [
  [
    'every acknowledged element is there (Jepsen, set)',
    'valid',
    lanes`
      1: |- add 1 -||- add 2 -|
      2:                        |- read → [1 2] final -|`,
  ],
  [
    'one is not (Jepsen: Redis Sentinel, 2013)',
    'violated',
    lanes`
      1: |- add 1 -||- add 2 -|
      2:                        |- read → [2] final -|`,
  ],
  [
    'an element read after it was acknowledged, and then no more (Jepsen, set-full)',
    'violated',
    lanes`
      1: |- add 1 -|
      2:             |- read → [1] -||- read → [] -|`,
  ],
  [
    'missing, then there: stale, not lost',
    'valid',
    lanes`
      1: |- add 1 -|
      2:             |- read → [] -||- read → [1] -|`,
  ],
  [
    'never read is not known',
    'unknown',
    lanes`
      1: |- add 1 -|                |- add 2 -|
      2:             |- read → [1] -|`,
  ],
  [
    'an unknown one may be there or not',
    'valid',
    lanes`
      1: |- add 1 -||- add 2 -?
      2:           |- add 3 -?
      3:                        |- read → [1 2] final -|`,
  ],
  [
    'one that failed may not (Jepsen: unexpected)',
    'violated',
    lanes`
      1: |- add 1 -||- add 2 -x
      2:                        |- read → [1 2] final -|`,
  ],
  [
    'nor one that nobody added',
    'violated',
    lanes`
      1: |- add 1 -|
      2:             |- read → [1 2] final -|`,
  ],
  [
    'nor one twice',
    'violated',
    lanes`
      1: |- append 1 -|
      2:                |- read → [1 1] final -|`,
  ],
  [
    'there on one node, it is not lost: the nodes have not converged',
    'valid',
    lanes`
      1: |- add 1 -|
      2:             |- read → [1] @n1 final -||- read → [] @n2 final -|`,
  ],
  [
    'a register that ends with an older value (GitHub, 2018: what was not replicated)',
    'violated',
    lanes`
      1: |- write x=1 -||- write x=2 -|
      2:                                |- read x → 1 final -|`,
  ],
  [
    'a register that was overwritten lost nothing',
    'valid',
    lanes`
      1: |- write x=1 -||- write x=2 -|
      2:                                |- read x → 2 final -|`,
  ],
  [
    'or by an unknown write',
    'valid',
    lanes`
      1: |- write x=1 -?|- write x=2 -|
      2:                                |- read x → 1 final -|`,
  ],
  [
    'a stale read of a key without a final read is not its end',
    'unknown',
    lanes`
      1: |- write x=1 -||- write y=1 -|
      2:                               |- read y → nil -||- read x → 1 final -|`,
  ],
  [
    'nor is one before a final read that was not answered',
    'unknown',
    lanes`
      1: |- add 1 @n1 -|
      2:                 |- read → [] @n2 -||- read → ? @n1 final -x`,
  ],
]);

describeTwins(lostWrites, [
  [
    'equal values are there as often as they were appended',
    'valid',
    lanes`
      1: |- append 1 -||- append 1 -||- append 1 -?
      2:                             |- read → [1 1] final -|`,
  ],
  [
    'one of two equal ones is missing',
    'violated',
    lanes`
      1: |- append 1 -||- append 1 -|
      2:                             |- read → [1] final -|`,
  ],
  [
    'more than were appended',
    'violated',
    lanes`
      1: |- append 1 -||- append 1 -|
      2:                             |- read → [1 1 1] final -|`,
  ],
]);

/** Positions of the writes in order, and what logs contained: `1@n1/1..9` from there to there; null: no answer. */
function located(history: History, at: readonly string[], logs: Readonly<Record<string, string | null>>) {
  const places = at.values();
  return {
    ...history,
    operations: history.operations.map((one) =>
      one.f === 'read' ? one : { ...one, at: places.next().value! },
    ),
    logs: Object.entries(logs).map(([node, log]) => {
      if (log === null) return { node, shard: 0, log };
      const starts = log.split(' ');
      return { node, shard: 0, log: { starts: starts.slice(0, -1), last: starts.at(-1)! } };
    }),
  };
}

const overwritten = lanes`
  1: |- write x=1 @n1 -||- write x=2 @n1 -||- write x=3 @n2 -|
  2:                                                           |- read x → 3 @n2 final -|`;
const places = ['1@n1/2', '1@n1/3', '2@n2/4'];

describeTwins(lostWrites, [
  [
    'a later write does not hide that no log contains an earlier one',
    'violated',
    located(overwritten, places, { n1: '1@n1/1 2@n2/3 2@n2/4', n2: '1@n1/1 2@n2/3 2@n2/4' }),
  ],
  [
    'nor does a node that is silent: it gives up what a later epoch went on without',
    'violated',
    located(overwritten, places, { n1: null, n2: '1@n1/1 2@n2/3 2@n2/4' }),
  ],
  [
    'logs contain all of it',
    'valid',
    located(overwritten, ['1@n1/2', '1@n1/3', '2@n2/5'], {
      n1: null,
      n2: '1@n1/1 2@n2/4 2@n2/5',
    }),
  ],
  [
    'what only a silent node can have is not known, whatever reads show',
    'unknown',
    located(overwritten, ['1@n1/2', '1@n1/3', '1@n1/4'], { n1: null, n2: '1@n1/1 1@n1/3' }),
  ],
  [
    'a follower that was cut off shows less than the logs contain: nothing is lost',
    'valid',
    located(
      lanes`
        1: |- add 1 @n1 -||- add 2 @n1 -|
        2:                               |- read → [1] @n3 -|`,
      ['1@n1/2', '1@n1/3'],
      { n1: null, n2: '1@n1/1 1@n1/3', n3: '1@n1/1 1@n1/2' },
    ),
  ],
  [
    'nor is it when that read is final: it shows all that its own log contains',
    'valid',
    located(
      lanes`
        1: |- write x=1 @n1 -||- write x=2 @n1 -|
        2:                                       |- read x → 1 @n3 final -|`,
      ['1@n1/2', '1@n1/3'],
      { n1: null, n2: '1@n1/1 1@n1/3', n3: '1@n1/1 1@n1/2' },
    ),
  ],
  [
    'a log has it and reads do not: lost all the same',
    'violated',
    located(
      lanes`
        1: |- add 1 @n1 -||- add 2 @n1 -|
        2:                               |- read → [2] @n1 final -|`,
      ['1@n1/2', '1@n1/3'],
      { n1: '1@n1/1 1@n1/3' },
    ),
  ],
]);

test('lost-writes: what became of each element, in Jepsen’s words', () => {
  const history = lanes`
    1: |- add 1 -||- add 2 -||- add 3 -?|- add 4 -?|- add 5 -x|- add 6 -|
    2:                                                                   |- read → [1 3] final -|`;
  expect(lostWrites.check(subjectOf(history), never)).toMatchObject({
    verdict: 'violated',
    witness: { anomaly: 'lost write' },
    figures: { total: 5, acknowledged: 3, survivors: 1, lost: 2, recovered: 1, neverRead: 0, duplicated: 0 },
  });
});
