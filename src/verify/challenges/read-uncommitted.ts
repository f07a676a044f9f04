/**
 * Checks the weakest isolation level, read uncommitted, with the checker of the higher levels. That checker reports
 * dirty reads, so they are first removed from the history. Example: T1 writes x=1 and aborts, and T2 reads x=1. That is
 * allowed here, and the read is left out. A read of a value that nobody wrote stays, and is a violation.
 */
import type { Checker } from '../checkers/checker.ts';
import { checkIsolation } from '../checkers/isolation/isolation.ts';
import { elementsOf, type Subject } from '../checkers/subject.ts';
import { ww } from '../checkers/isolation/txn-graph.ts';
import type { KeyStep } from '../history/steps.ts';
import { formatValue, type Value } from '../history/value.ts';

/** Reads of registers show little about the order of writes, so on them this claim finds few cycles. */
export const readUncommitted: Checker = {
  name: 'read-uncommitted',
  claim: 'Transactions read only values that some transaction wrote, and their writes form no cycle (no G0).',
  source: 'Adya, Weak Consistency, 1999 (PL-1)',
  takes: ['list', 'register'],
  transactions: true,
  minimum: { count: 1, of: 'dependency between transactions' },
  // Only cycles of write-write dependencies (`ww`) are forbidden.
  check: (subject, outOfTime) =>
    checkIsolation(withoutDirtyReads(subject), { mask: ww, apart: false, snapshots: false }, outOfTime),
};

/** Leaves out reads of aborted writes, of writes that their transaction overwrote, and of keys that the reader writes. */
function withoutDirtyReads(subject: Subject): Subject {
  const nameWrite = (key: string, value: Value): string => `${key} ${formatValue(value)}`;
  const aborted = new Set<string>();
  const intermediate = new Set<string>();
  for (const { id, outcome } of subject.operations) {
    const writes = subject.steps[id]!.filter(({ kind }) => kind !== 'read');
    for (const [i, { key, value }] of writes.entries()) {
      if (outcome === 'fail') aborted.add(nameWrite(key, value));
      if (writes.slice(i + 1).some((later) => later.key === key)) intermediate.add(nameWrite(key, value));
    }
  }

  const isDirty = ({ key, value }: KeyStep): boolean => {
    const shown = (subject.kind === 'list' ? elementsOf(value) : [value]).map((element) =>
      nameWrite(key, element),
    );
    return shown.some((write) => aborted.has(write)) || intermediate.has(shown.at(-1) ?? '');
  };

  const filterTransaction = (steps: readonly KeyStep[]): readonly KeyStep[] => {
    const writtenKeys = new Set(steps.filter(({ kind }) => kind !== 'read').map(({ key }) => key));
    return steps.filter((step) => step.kind !== 'read' || !(isDirty(step) || writtenKeys.has(step.key)));
  };
  return { ...subject, steps: subject.steps.map(filterTransaction) };
}
