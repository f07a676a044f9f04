import type { Checker } from '../../../../src/verify/checkers/checker.ts';
import { lostWrites } from '../../../../src/verify/checkers/losses/lost-writes.ts';
import { elementsOf, type Subject } from '../../../../src/verify/checkers/subject.ts';
import type { Operation } from '../../../../src/verify/history/operation.ts';
import { formatValue } from '../../../../src/verify/history/value.ts';
import { describeProperty } from '../session-suite.ts';
import type { Shape } from '../small-histories.ts';

const sets: Shape = {
  kind: 'set',
  fs: { read: 3, add: 3 },
  unique: true,
  events: 14,
  read: (written, pick) => written.filter((_, i) => (pick >> i) % 4 !== 0),
};

/** Set-full, word for word: known, then missing, and not there in any read that ended after that one began. */
function someElementIsLost(subject: Subject): boolean {
  const { operations, steps } = subject;
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const shows = (read: Operation, element: string): boolean =>
    elementsOf(steps[read.id]![0]!.value).map(formatValue).includes(element);
  return operations.some((write) => {
    const element = formatValue(write.input);
    const shown = reads.filter((read) => shows(read, element));
    if (write.f !== 'add') return false;
    if (write.outcome === 'fail') return shown.length > 0;
    if (write.outcome !== 'ok') return false;
    const known = Math.min(write.end, ...shown.map(({ end }) => end));
    return reads.some(
      (read) => read.start > known && !shows(read, element) && !shown.some((other) => other.end > read.start),
    );
  });
}

/** Never read is neither: here it counts as not lost. */
const countingLost: Checker = {
  ...lostWrites,
  check: (subject, outOfTime) => {
    const finding = lostWrites.check(subject, outOfTime);
    return finding.verdict === 'unknown' ? { verdict: 'valid', seen: 0 } : finding;
  },
};

describeProperty(countingLost, 'sets', sets, someElementIsLost);

const equalAppends: Shape = {
  kind: 'list',
  fs: { read: 3, append: 4 },
  events: 14,
  read: (written, pick) => written.filter((_, i) => (pick >> i) % 4 !== 0),
};

/** The same of the number of copies: so many had been acknowledged, and a read shows fewer, as do all after it. */
function someCopyIsLost({ operations, steps }: Subject): boolean {
  const appends = operations.filter(({ f, outcome }) => f === 'append' && outcome !== 'fail');
  const reads = operations
    .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
    .map((read) => ({ read, texts: elementsOf(steps[read.id]![0]!.value).map(formatValue) }));
  return [...new Set(operations.map(({ input }) => formatValue(input)))].some((element) => {
    const own = appends.filter(({ input }) => formatValue(input) === element);
    const ends = own.flatMap(({ outcome, end }) => (outcome === 'ok' ? [end] : [])).toSorted((a, b) => a - b);
    const count = (texts: readonly string[]): number => texts.filter((text) => text === element).length;
    if (reads.some(({ texts }) => count(texts) > own.length)) return true;
    return ends.some((end, i) => {
      const enough = reads.filter(({ texts }) => count(texts) > i).map(({ read }) => read);
      const known = Math.min(end, ...enough.map((read) => read.end));
      return reads.some(
        ({ read, texts }) =>
          read.start > known && count(texts) <= i && !enough.some((other) => other.end > read.start),
      );
    });
  });
}

describeProperty(countingLost, 'lists with equal elements', equalAppends, someCopyIsLost);
