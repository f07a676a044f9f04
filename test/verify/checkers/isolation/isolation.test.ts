import { describe, expect, test } from 'vitest';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { readCommitted } from '../../../../src/verify/checkers/isolation/read-committed.ts';
import { serializable } from '../../../../src/verify/checkers/isolation/serializable.ts';
import { snapshotIsolation } from '../../../../src/verify/checkers/isolation/snapshot-isolation.ts';
import { strictSerializable } from '../../../../src/verify/checkers/isolation/strict-serializable.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { lanes } from '../lanes.ts';
import { never } from '../session-suite.ts';

const levels = [readCommitted, snapshotIsolation, serializable, strictSerializable] as const;

/** The anomaly each level is violated by, weakest first; `-` where it is valid. */
function anomalies(history: History): readonly (string | null)[] {
  const subject = subjectOf(history);
  return levels.map((checker) => {
    const finding = judgeHistory(checker, subject, never);
    if (finding.verdict === 'unknown') return `unknown: ${finding.reason}`;
    if (finding.verdict === 'valid') return '-';
    for (const operation of finding.witness.operations) expect(history.operations).toContain(operation);
    return finding.witness.anomaly;
  });
}

describe('twins', () => {
  const cases: readonly (readonly [what: string, expected: readonly (string | null)[], history: History])[] =
    [
      [
        'serial',
        ['-', '-', '-', '-'],
        lanes`
        1: |- append x 1, append y 1 -|
        2:                              |- read x → [1], append y 2 -|
        3:                                                             |- read y → [1 2] -|`,
      ],
      [
        'dirty write: two transactions write two keys in opposite orders (Adya 1999, G0)',
        ['G0', 'G0', 'G0', 'G0'],
        lanes`
        1: |- append x 1, append y 1 -|
        2: |- append x 2, append y 2 -|
        3:                              |- read x → [1 2], read y → [2 1] -|`,
      ],
      [
        'aborted read (Adya, G1a)',
        Array.from({ length: 4 }, () => 'G1a, aborted read'),
        lanes`
        1: |- append x 1, append y 1 -x
        2:                              |- read x → [1], read y → [] -|`,
      ],
      [
        'what is unknown and was read did happen',
        ['-', '-', '-', '-'],
        lanes`
        1: |- append x 1, append y 1 -?
        2:                              |- read x → [1], read y → [1] -|`,
      ],
      [
        'intermediate read (Adya, G1b)',
        Array.from({ length: 4 }, () => 'G1b, intermediate read'),
        lanes`
        1: |- append x 1, append x 2 -|
        2:      |- read x → [1] -|`,
      ],
      [
        'an intermediate read that shows more after it',
        Array.from({ length: 4 }, () => 'G1b, intermediate read'),
        lanes`
        1: |- append x 1, append x 2 -|
        2: |- append x 3 -|             |- read x → [1 3] -|`,
      ],
      [
        'what one transaction appended, in the wrong order',
        Array.from({ length: 4 }, () => 'incompatible order'),
        lanes`
        1: |- append x 1, append x 2 -|
        2: |- append x 3 -|             |- read x → [2 1 3] -|`,
      ],
      [
        'another append among those of one transaction',
        Array.from({ length: 4 }, () => 'G0'),
        lanes`
        1: |- append x 1, append x 2 -|
        2: |- append x 3 -|             |- read x → [1 3 2] -|`,
      ],
      [
        'a transaction that reads what it appends later',
        Array.from({ length: 4 }, () => 'future read'),
        lanes`
        1: |- read x → [1], append x 1 -||- append x 2 -|`,
      ],
      [
        'circular information flow (Adya, G1c)',
        ['G1c', 'G1c', 'G1c', 'G1c'],
        lanes`
        1: |- append x 1, read y → [1] -|
        2: |- append y 1, read x → [1] -|`,
      ],
      [
        'read skew (Berenson et al. 1995, A5A)',
        ['-', 'G-single', 'G-single', 'G-single'],
        lanes`
        1: |- read x → [], read y → [1] -|
        2: |- append x 1, append y 1 -|
        3:                                 |- read x → [1] -|`,
      ],
      [
        'lost update (Berenson et al. 1995, P4)',
        ['-', 'lost update', 'lost update', 'lost update'],
        lanes`
        1: |- read x → [], append x 1 -|
        2: |- read x → [], append x 2 -|
        3:                               |- read x → [1 2] -|`,
      ],
      [
        'write skew: legal under snapshot isolation (Berenson et al. 1995, A5B)',
        ['-', '-', 'G2-item', 'G2-item'],
        lanes`
        1: |- read x → [], append y 1 -|
        2: |- read y → [], append x 1 -|
        3:                               |- read x → [1], read y → [1] -|`,
      ],
      [
        'write skew whose writes nobody saw (elle-cli, list-append-anomaly-g2-item)',
        ['-', '-', 'G2-item', 'G2-item'],
        lanes`
        1: |- append x 1, read y → [] -|
        2: |- append y 1, read x → [] -|`,
      ],
      [
        'long fork: two readers disagree on the order of two writes (Sovran et al. 2011)',
        ['-', 'G-nonadjacent', 'G-nonadjacent', 'G-nonadjacent'],
        lanes`
        1: |- append x 1 -|
        2: |- append y 1 -|
        3: |- read x → [1], read y → [] -|
        4: |- read x → [], read y → [1] -|`,
      ],
      [
        'a transaction that does not see its own append (Adya 1999, §4.2; Elle, internal)',
        Array.from({ length: 4 }, () => 'internal'),
        lanes`
        1: |- append x 1 -||- append x 2, read x → [1] -||- read x → [1 2] -|`,
      ],
      [
        'a read that is not repeatable',
        ['-', 'internal', 'internal', 'internal'],
        lanes`
        1: |- read x → [], read x → [1] -|
        2:       |- append x 1 -|`,
      ],
      [
        'lists of two orders (Elle, incompatible order)',
        Array.from({ length: 4 }, () => 'incompatible order'),
        lanes`
        1: |- append x 1 -||- read x → [1 2] -|
        2: |- append x 2 -||- read x → [2 1] -|`,
      ],
      [
        'serializable, and not strict: a stale read (Elle, G-single-realtime)',
        ['-', '-', '-', 'G-single-realtime'],
        lanes`
        1: |- append x 1 -|
        2:                  |- read x → [] -||- read x → [1] -|`,
      ],
      [
        'an acknowledged append that no later read shows',
        ['-', '-', '-', 'G-single-realtime'],
        lanes`
        1: |- append x 1 -||- append x 2 -|
        2:                                  |- read x → [1] -|`,
      ],
      [
        'the example of Elle’s paper (elle-cli, paper-example)',
        ['-', 'internal', 'internal', 'internal'].map((name, i) => (i === 0 ? 'G1c' : name)),
        lanes`
        1: |- append x 1, read y → [1] -||- read y → [1], read y → [] -|
        2: |- append y 1, read x → [1] -|`,
      ],
      [
        'appends that no read shows: whichever came first, the other one missed it',
        ['-', 'G-single', 'G-single', 'G-single'],
        lanes`
        1: |- read x → [], append y 1 -|
        2: |- read y → [], append y 2, append x 3 -|`,
      ],
      [
        'registers: read skew (Berenson et al. 1995, A5A)',
        ['-', 'G-single', 'G-single', 'G-single'],
        lanes`
        1: |- write x=1, write y=1 -|
        2: |- read x → nil, read y → 1 -|`,
      ],
      [
        'registers: lost update (Berenson et al. 1995, P4)',
        ['-', 'lost update', 'lost update', 'lost update'],
        lanes`
        1: |- write x=0, write y=0 -||- read x → 0, write x=1 -|
        2:                            |- read x → 0, write x=2 -|`,
      ],
      [
        'registers: write skew (Berenson et al. 1995, A5B)',
        ['-', '-', 'G2-item', 'G2-item'],
        lanes`
        1: |- read x → nil, write y=1 -|
        2: |- read y → nil, write x=1 -|`,
      ],
      [
        'registers: a value that its own transaction replaced (Adya, G1b)',
        Array.from({ length: 4 }, () => 'G1b, intermediate read'),
        lanes`
        1: |- write x=1, write x=2 -|
        2: |- read x → 1, read y → nil -|`,
      ],
      [
        'registers: a read of half of each of two transactions, whichever came last',
        ['-', null, null, null],
        lanes`
        1: |- write x=1, write y=1 -|
        2: |- write x=2, write y=2 -|
        3: |- read x → 1, read y → 2 -|`,
      ],
    ];
  test.for(cases)('%s', ([, expected, history]) => {
    expect(anomalies(history)).toEqual(expected);
  });

  test('an element that was appended twice has two copies', () => {
    const history = lanes`
      1: |- append x 1 -||- append x 1 -||- read x → [1] -|`;
    expect(anomalies(history).map((anomaly) => anomaly === '-')).toEqual([true, true, true, false]);
  });
});
