import { consistentPrefix } from '../../../../src/verify/checkers/sessions/consistent-prefix.ts';
import { monotonicWrites } from '../../../../src/verify/checkers/sessions/monotonic-writes.ts';
import { writesFollowReads } from '../../../../src/verify/checkers/sessions/writes-follow-reads.ts';
import { lanes } from '../lanes.ts';
import { describeTwins } from '../session-suite.ts';

describeTwins(monotonicWrites, [
  [
    'a library is replaced before what is built on it (Terry et al. 1994, §3.4, as it should be)',
    'valid',
    lanes`
      1: |- write lib=2 @n1 -|  |- write app=2 @n1 -|
      2:                                              |- read app → 2 @n2 -|  |- read lib → 2 @n2 -|`,
  ],
  [
    'and a server has the new one without the library (Terry et al. 1994, §3.4)',
    'violated',
    lanes`
      1: |- write lib=2 @n1 -|  |- write app=2 @n1 -|
      2:                                              |- read app → 2 @n2 -|  |- read lib → nil @n2 -|`,
  ],
  [
    'another server may not have either yet',
    'valid',
    lanes`
      1: |- write lib=2 @n1 -|  |- write app=2 @n1 -|
      2: |- read lib → nil @n3 -|                     |- read app → 2 @n2 -|  |- read lib → nil @n3 -|  |- read lib → 2 @n2 -|`,
  ],
  [
    'without nodes nothing can be told of registers',
    'unknown',
    lanes`
      1: |- write lib=2 -|  |- write app=2 -|
      2:                                      |- read app → 2 -|  |- read lib → nil -|`,
  ],
  [
    'in one transaction, reads come in order',
    'violated',
    lanes`
      1: |- write lib=2 @n1 -|  |- write app=2 @n1 -|
      2:                                              |- read app → 2, read lib → nil @n2 -|`,
  ],
  [
    'and before the later write was seen, all is well',
    'unknown',
    lanes`
      1: |- write lib=2 @n1 -|  |- write app=2 @n1 -|
      2:                                              |- read lib → nil, read app → 2 @n2 -|`,
  ],
  [
    'a list with the appends of a session swapped',
    'violated',
    lanes`
      1: |- append x 1 -|  |- append x 2 -|
      2:                                    |- read x → [2 1] -|`,
  ],
]);

describeTwins(writesFollowReads, [
  [
    'a reply is read after what it replies to (Terry et al. 1994, §3.3: a bulletin board, as it should be)',
    'valid',
    lanes`
      1: |- write post=hi @n1 -|
      2:                         |- read post → hi @n1 -|  |- write reply=ho @n1 -|
      3:     |- read reply → ho @n2 -|  |- read post → hi @n2 -|`,
  ],
  [
    'a reply without what it replies to (Terry et al. 1994, §3.3)',
    'violated',
    lanes`
      1: |- write post=hi @n1 -|
      2:                         |- read post → hi @n1 -|  |- write reply=ho @n1 -|
      3:                                                                            |- read reply → ho @n2 -|  |- read post → nil @n2 -|`,
  ],
  [
    'who had not read it may have written first',
    'unknown',
    lanes`
      1: |- write post=hi @n1 -|
      2:                         |- write reply=ho @n1 -|
      3:                                                  |- read reply → ho @n2 -|  |- read post → nil @n2 -|`,
  ],
  [
    'one value was replaced by who had read it, and comes back',
    'violated',
    lanes`
      1: |- write x=1 -?
      2:                 |- read x → 1 @n1 -|  |- write x=2 @n1 -|
      3:                                                           |- read x → 2 @n2 -|  |- read x → 1 @n2 -|`,
  ],
  [
    'lists of two keys: a node has the answer, and not the question',
    'violated',
    lanes`
      1: |- append q 1 @n1 -|
      2:                      |- read q → [1] @n1 -|  |- append a 2 @n1 -|
      3:                                                                   |- read a → [2] @n2 -|  |- read q → [] @n2 -|`,
  ],
  [
    'lists of two keys: two nodes may differ',
    'unknown',
    lanes`
      1: |- append q 1 @n1 -|
      2:                      |- read q → [1] @n1 -|  |- append a 2 @n1 -|
      3:                                                                   |- read a → [2] @n1 -|  |- read q → [] @n2 -|`,
  ],
  [
    'a list with the answer before the question',
    'violated',
    lanes`
      1: |- append q -|
      2:                |- read → [q] -|  |- append a -|
      3:                                                 |- read → [a q] -|`,
  ],
]);

describeTwins(consistentPrefix, [
  [
    'Mr. Poons asks, Mrs. Cake answers, an observer hears both in order (DDIA 2017, figure 5-5, as it should be)',
    'valid',
    lanes`
      1: |- write question=far -|
      2:                          |- write answer=ten -|
      3:                                                 |- read answer → ten @n2 -|  |- read question → far @n2 -|`,
  ],
  [
    'the observer hears the answer before the question (DDIA 2017, figure 5-5)',
    'violated',
    lanes`
      1: |- write question=far -|
      2:                          |- write answer=ten -|
      3:                                                 |- read answer → ten @n2 -|  |- read question → nil @n2 -|`,
  ],
  [
    'lists of two keys, read by one transaction',
    'violated',
    lanes`
      1: |- append question far -|
      2:                           |- append answer ten -|
      3:                                                   |- read answer → [ten], read question → [] -|`,
  ],
  [
    'a set with a hole (Jepsen, causal-reverse)',
    'violated',
    lanes`
      1: |- add 1 -|
      2:             |- add 2 -|
      3:                         |- read → [2] -|`,
  ],
  [
    'what was concurrent may be there or not',
    'valid',
    lanes`
      1: |- add 0 -||- add 1 -|
      2:              |- add 2 -|
      3:                         |- read → [0 2] -|`,
  ],
]);
