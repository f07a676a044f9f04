import { expect, test } from 'vitest';
import { convergence } from '../../../src/verify/checkers/staleness/convergence.ts';
import { staleness } from '../../../src/verify/checkers/staleness/staleness.ts';
import { elementsOf, subjectOf, type Subject } from '../../../src/verify/checkers/subject.ts';
import { ValueVersions } from '../../../src/verify/checkers/values/versions.ts';
import type { Operation } from '../../../src/verify/history/operation.ts';
import { formatValue } from '../../../src/verify/history/value.ts';
import { lanes } from './lanes.ts';
import { describeProperty, describeTwins, never } from './session-suite.ts';
import { anyOf, type Shape } from './small-histories.ts';

describeTwins(convergence, [
  [
    'all nodes answer the same (Shapiro et al. 2011)',
    'valid',
    lanes`
      1: |- write x=1 @n1 -||- read x → 1 @n1 final -||- read x → 1 @n2 final -|`,
  ],
  [
    'one does not',
    'violated',
    lanes`
      1: |- write x=1 @n1 -||- read x → 1 @n1 final -||- read x → nil @n2 final -|`,
  ],
  [
    'a node that never answered has not converged',
    'unknown',
    lanes`
      1: |- write x=1 @n1 -||- read x → 1 @n1 final -||- read x → 1 @n2 final -||- read x → ? @n3 final -x`,
  ],
  [
    'nor has a key that has no final read, whatever the others show',
    'unknown',
    lanes`
      1: |- write x=1 @n1 -||- write y=1 @n1 -||- read x → 1 @n1 final -||- read x → 1 @n2 final -|`,
  ],
  [
    'the order of a set’s elements does not matter',
    'valid',
    lanes`
      1: |- add 1 @n1 -||- add 2 @n1 -||- read → [1 2] @n1 final -||- read → [2 1] @n2 final -|`,
  ],
  [
    'that of a list’s does',
    'violated',
    lanes`
      1: |- append 1 @n1 -||- append 2 @n1 -||- read → [1 2] @n1 final -||- read → [2 1] @n2 final -|`,
  ],
  [
    'reads that are not final say nothing',
    'unknown',
    lanes`
      1: |- write x=1 @n1 -||- read x → 1 @n1 -||- read x → nil @n2 -|`,
  ],
]);

describeTwins(staleness, [
  [
    'definitely stale: a newer write had been acknowledged (Golab et al.)',
    'violated',
    lanes`
      1: |- write x=1 -||- write x=2 -|
      2:                                |- read x → 1 -|`,
  ],
  [
    'perhaps stale: the newer write was not done when the read began',
    'valid',
    lanes`
      1: |- write x=1 -||- write x=2 -|
      2:                         |- read x → 1 -|`,
  ],
  [
    'a write that was concurrent with the newer one may have come after it',
    'valid',
    lanes`
      1: |- write x=1 -|
      2:     |- write x=2 -|
      3:                     |- read x → 1 -||- read x → 2 -|`,
  ],
]);

test('staleness: how many versions, and how long', () => {
  const history = lanes`
    1: |- write x=1 -||- write x=2 -||- write x=3 -|
    2:                                              |- read x → 1 -||- read x → 2 -||- read x → 3 -|`;
  const { verdict, figures } = staleness.check(subjectOf(history), never);
  expect({ verdict, figures }).toEqual({
    verdict: 'violated',
    figures: { reads: 3, stale: 2, versionsMax: 2, staleMsMedian: 3, staleMsP99: 3, visibleMs: 3 },
  });
});

const sets: Shape = {
  kind: 'set',
  fs: { read: 3, add: 3 },
  unique: true,
  events: 14,
  read: (written, pick) => written.filter((_, i) => (pick >> i) % 4 !== 0),
};
const registers: Shape = {
  fs: { read: 4, write: 3 },
  keys: ['x', 'y'],
  unique: true,
  events: 20,
  read: anyOf,
};

const missing = (read: Operation, subject: Subject, write: Operation): boolean => {
  const { key, value } = subject.steps[read.id]![0]!;
  const [step] = subject.steps[write.id]!;
  if (step!.key !== key) return false;
  if (subject.kind === 'set') return !elementsOf(value).map(formatValue).includes(formatValue(step!.value));
  return new ValueVersions(subject).of(key, value, read).until < write.start;
};

function someReadMisses(subject: Subject): boolean {
  const ok = subject.operations.filter(({ outcome }) => outcome === 'ok');
  const reads = ok.filter(({ f }) => f === 'read');
  return reads.some((read) =>
    ok.some((write) => write.f !== 'read' && write.end < read.start && missing(read, subject, write)),
  );
}

describeProperty(staleness, 'registers', registers, someReadMisses);
describeProperty(staleness, 'sets', sets, someReadMisses);
