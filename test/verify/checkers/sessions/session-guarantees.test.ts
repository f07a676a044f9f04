import { monotonicReads } from '../../../../src/verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../../../src/verify/checkers/sessions/read-your-writes.ts';
import { lanes } from '../lanes.ts';
import { describeTwins } from '../session-suite.ts';

describeTwins(readYourWrites, [
  [
    'a comment that is there when its author looks again (DDIA 2017, figure 5-3, as it should be)',
    'valid',
    lanes`
      1: |- write comment=hi @n1 -||- read comment → hi @n2 -|`,
  ],
  [
    'a comment that is gone when its author looks again (DDIA 2017, figure 5-3)',
    'violated',
    lanes`
      1: |- write comment=hi @n1 -||- read comment → nil @n2 -|`,
  ],
  [
    'somebody else may see the old one',
    'valid',
    lanes`
      1: |- write x=1 -|                   |- read x → 1 -|
      2:                 |- read x → nil -|`,
  ],
  [
    'one of another that came later is newer, not lost',
    'valid',
    lanes`
      1: |- write x=1 -|                |- read x → 2 -|
      2:         |- write x=2 -|`,
  ],
  [
    'on two devices (Terry et al.: a guarantee is given to a session, whoever works in it)',
    'violated',
    lanes`
      alice/1: |- write x=1 -|
      alice/2:                 |- read x → nil -|`,
  ],
  [
    'an unknown write promises nothing',
    'unknown',
    lanes`
      1: |- write x=1 -?  |- read x → nil -|`,
  ],
  [
    'a set without what one added',
    'violated',
    lanes`
      1: |- add 1 -|  |- read → [2] -|
      2: |- add 2 -|`,
  ],
]);

describeTwins(monotonicReads, [
  [
    'a comment that appears and stays (DDIA 2017, figure 5-4, as it should be)',
    'valid',
    lanes`
      1: |- write comment=hi -|
      2:   |- read comment → nil -|  |- read comment → hi -|  |- read comment → hi -|`,
  ],
  [
    'a comment that appears and disappears (DDIA 2017, figure 5-4)',
    'violated',
    lanes`
      1: |- write comment=hi -|
      2:                        |- read comment → hi @n1 -|  |- read comment → nil @n2 -|`,
  ],
  [
    'each user by itself may be behind',
    'valid',
    lanes`
      1: |- write x=1 -|
      2:                 |- read x → 1 -|                    |- read x → 1 -|
      3:                                  |- read x → nil -|                 |- read x → nil -|`,
  ],
  [
    'two concurrent writes have no order, until one has been seen replaced',
    'violated',
    lanes`
      1: |- write x=1 -|
      2: |- write x=2 -|
      3:                 |- read x → 1 -|  |- read x → 2 -|  |- read x → 1 -|`,
  ],
  [
    'a list that shrinks',
    'violated',
    lanes`
      1: |- append x 1 -|  |- append x 2 -|
      2:                                    |- read x → [1 2] -|  |- read x → [1] -|`,
  ],
  [
    'one read of a session shows nothing',
    'unknown',
    lanes`
      1: |- write x=1 -|  |- read x → 1 -|`,
  ],
]);
