import { expect, test } from 'vitest';
import { createRng } from '../../../../src/lib/rng.ts';
import { monotonicReads } from '../../../../src/verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../../../src/verify/checkers/sessions/read-your-writes.ts';
import { findStaleReads } from '../../../../src/verify/checkers/staleness/stale-reads.ts';
import { staleness } from '../../../../src/verify/checkers/staleness/staleness.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import { lanes } from '../lanes.ts';
import { randomSessions } from '../reference/random-sessions.ts';

test.for(['register', 'cas-register', 'set', 'list'] as const)(
  'the judge agrees with the checkers on a %s',
  (kind) => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 300; seed += 1) {
      const random = randomSessions(createRng(seed), { kind, transactions: 0, length: [4, 14] });
      // Only a client with a name can notice a stale read.
      const operations = random.operations.map((one) => ({ ...one, session: `u${one.session}` }));
      const history = { ...random, operations, header: { ...random.header, model: kind } };
      const subject = subjectOf(history, { kind });
      const found = findStaleReads(history)!;
      expect(found.length, `seed ${seed}`).toBe(staleness.check(subject, () => false).figures!['stale']);
      for (const one of found) {
        seen.add(one.kind);
        if (one.kind !== 'own' && one.kind !== 'back') continue;
        const checker = one.kind === 'own' ? readYourWrites : monotonicReads;
        expect(checker.check(subject, () => false).verdict, `seed ${seed}`).toBe('violated');
      }
    }
    expect([...seen]).toEqual(expect.arrayContaining(['own', 'back', 'plain']));
  },
);

test('a lost write is named only if the read missed no other', () => {
  const history = lanes`
    1: |- write x=1 -|                    |- write x=2 -|
    2:                 |- read x → nil -|                  |- read x → nil -|`;
  const found = findStaleReads(history, ({ input }) => input === 1)!;
  expect(found.map(({ missed }) => missed.input)).toEqual([1, 2]);
});
