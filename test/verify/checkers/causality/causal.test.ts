import { describe, expect, test } from 'vitest';
import { causalConvergence } from '../../../../src/verify/checkers/causality/causal-convergence.ts';
import { causalMemory } from '../../../../src/verify/checkers/causality/causal-memory.ts';
import { causal } from '../../../../src/verify/checkers/causality/causal.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { sequential } from '../../../../src/verify/checkers/linearizability/sequential.ts';
import { subjectOf, type Subject } from '../../../../src/verify/checkers/subject.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { inSession, someOrderExplains } from '../brute.ts';
import { lanes } from '../lanes.ts';
import { describeProperty, describeTwins, never } from '../session-suite.ts';
import { anyOf, type Shape } from '../small-histories.ts';

describe('the five examples of Bouajjani et al. 2017, figure 3', () => {
  const cases: readonly (readonly [
    what: string,
    causal: string,
    convergent: string,
    sequential: string,
    History,
  ])[] = [
    [
      '(a) causal memory, not convergent',
      'valid',
      'violated',
      'violated',
      lanes`
        1: |- write x=1 -||- read x → 2 -|
        2: |- write x=2 -||- read x → 1 -|`,
    ],
    [
      '(b) convergent, no causal memory',
      'valid',
      'valid',
      'violated',
      lanes`
        1: |- write z=1 -||- write x=1 -||- write y=1 -|
        2: |- write x=2 -||- read z → nil -||- read y → 1 -||- read x → 2 -|`,
    ],
    [
      '(c) causal, and neither',
      'valid',
      'violated',
      'violated',
      lanes`
        1: |- write x=1 -|
        2: |- write x=2 -||- read x → 1 -||- read x → 2 -|`,
    ],
    [
      '(d) all of them, and not sequential',
      'valid',
      'valid',
      'violated',
      lanes`
        1: |- write x=1 -||- read y → nil -||- write y=1 -||- read x → 1 -|
        2: |- write x=2 -||- read y → nil -||- write y=2 -||- read x → 2 -|`,
    ],
    [
      '(e) not causal',
      'violated',
      'violated',
      'violated',
      lanes`
        1: |- write x=1 -||- write y=1 -|
        2:                                |- read y → 1 -||- write x=2 -|
        3:                                                                |- read x → 2 -||- read x → 1 -|`,
    ],
  ];
  test('only (a) and (d) are causal memory', () => {
    const found = cases.map((one) => judgeHistory(causalMemory, subjectOf(one[4]), never));
    expect(found.map(({ verdict }) => verdict)).toEqual([
      'valid',
      'violated',
      'violated',
      'valid',
      'violated',
    ]);
    expect(JSON.stringify(found)).toMatch(/WriteHBInitRead.*CyclicHB.*WriteCORead/);
  });
  test.for(cases)('%s', ([, isCausal, converges, isSequential, history]) => {
    const verdict = (checker: typeof causal) => judgeHistory(checker, subjectOf(history), never).verdict;
    expect([verdict(causal), verdict(causalConvergence), verdict(sequential)]).toEqual([
      isCausal,
      converges,
      isSequential,
    ]);
  });
});

describeTwins(causal, [
  [
    'a read of a value that repeats may show any of its writes',
    'valid',
    lanes`
      1: |- write x=1 -||- write x=1 -|
      2:                                |- read x → 1 -|`,
  ],
  [
    'an unknown write that was read is known to who read it',
    'violated',
    lanes`
      1: |- write x=1 -||- write y=1 -?
      2:                                |- read y → 1 -||- read x → nil -|`,
  ],
  [
    'what a process does after an unknown write need not come after it',
    'valid',
    lanes`
      1: |- write x=1 -?|- write y=1 -|
      2:                                |- read y → 1 -||- read x → nil -||- read x → 1 -|`,
  ],
  [
    'two devices of one session',
    'violated',
    lanes`
      alice/1: |- write x=1 -|
      alice/2:                 |- write y=1 -|
      bob/3:                                   |- read y → 1 -||- read x → nil -|`,
  ],
]);

describeTwins(causal, [
  [
    'lists: a reply that is shown with what it replies to',
    'valid',
    lanes`
      1: |- append q 1 -|
      2:                  |- read q → [1] -||- append a 2 -|
      3:                                                     |- read a → [2] -||- read q → [1] -|`,
  ],
  [
    'lists: a reply without what it replies to, on another key',
    'violated',
    lanes`
      1: |- append q 1 -|
      2:                  |- read q → [1] -||- append a 2 -|
      3:                                                     |- read a → [2] -||- read q → [] -|`,
  ],
  [
    'lists: a reply before what it replies to',
    'violated',
    lanes`
      1: |- append 1 -|
      2:                |- read → [1] -||- append 2 -|
      3:                                               |- read → [2 1] -|`,
  ],
]);

describeTwins(causalConvergence, [
  [
    'lists: two orders of what was concurrent',
    'violated',
    lanes`
      1: |- append 1 -||- read → [1 2] -|
      2: |- append 2 -||- read → [2 1] -|`,
  ],
]);

describeTwins(sequential, [
  [
    'both stores are in the other’s buffer (Lamport 1979; Dekker’s algorithm)',
    'violated',
    lanes`
      1: |- write x=1 -||- read y → nil -|
      2: |- write y=1 -||- read x → nil -|`,
  ],
  [
    'one of them is seen',
    'valid',
    lanes`
      1: |- write x=1 -||- read y → nil -|
      2: |- write y=1 -||- read x → 1 -|`,
  ],
  [
    'a read that is late in real time, and in order for its session (Attiya and Welch 1994)',
    'valid',
    lanes`
      1: |- write x=1 -|
      2:                 |- read x → nil -||- read x → 1 -|`,
  ],
  [
    'a read that goes back',
    'violated',
    lanes`
      1: |- write x=1 -|
      2:                 |- read x → 1 -||- read x → nil -|`,
  ],
  [
    'each key by itself is, both together are not (Herlihy and Wing 1990: it is no local property)',
    'violated',
    lanes`
      1: |- write x=1 -||- write y=1 -|                    |- read y → nil -|
      2: |- write y=2 -||- write x=2 -|                    |- read x → 1 -|
      3:                                |- read y → 2 -||- read y → 1 -|`,
  ],
  [
    'a counter that each session sees grow',
    'valid',
    lanes`
      1: |- add 1 -|                    |- read → 1 -|
      2:             |- read → 0 -||- add 2 -||- read → 3 -|`,
  ],
]);

const registers: Shape = {
  fs: { read: 4, write: 3 },
  keys: ['x', 'y'],
  unique: true,
  events: 20,
  read: anyOf,
};

const noOrder = (subject: Subject): boolean => !someOrderExplains(subject, inSession);
describeProperty(sequential, 'registers', { ...registers, events: 16 }, noOrder);
describeProperty(sequential, 'values that repeat', { ...registers, unique: false, events: 14 }, noOrder);
describeProperty(sequential, 'cas', { ...registers, fs: { read: 3, write: 2, cas: 2 }, events: 14 }, noOrder);
describeProperty(
  sequential,
  'lists',
  {
    kind: 'list',
    fs: { read: 4, append: 3 },
    unique: true,
    events: 14,
    read: (written, pick) => written.slice(0, written.length - (pick % 3)),
  },
  noOrder,
);
