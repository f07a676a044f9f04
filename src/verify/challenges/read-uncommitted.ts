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
  check: (subject, outOfTime) =>
    checkIsolation(excuseDirtyReads(subject), { mask: ww, apart: false, snapshots: false }, outOfTime),
};

/** Leaves out the reads that only higher levels forbid: those of aborted, unfinished or own writes. */
function excuseDirtyReads(subject: Subject): Subject {
  const nameWrite = (key: string, value: Value): string => `${key} ${formatValue(value)}`;
  const aborted = new Set<string>();
  const unfinished = new Set<string>();
  for (const { id, outcome } of subject.operations) {
    const writes = subject.steps[id]!.filter(({ kind }) => kind !== 'read');
    for (const [i, { key, value }] of writes.entries()) {
      if (outcome === 'fail') aborted.add(nameWrite(key, value));
      if (writes.slice(i + 1).some((later) => later.key === key)) unfinished.add(nameWrite(key, value));
    }
  }
  const isDirty = ({ key, value }: KeyStep): boolean => {
    const shown = (subject.kind === 'list' ? elementsOf(value) : [value]).map((one) => nameWrite(key, one));
    return shown.some((write) => aborted.has(write)) || unfinished.has(shown.at(-1) ?? '');
  };
  const steps = subject.steps.map((own) =>
    own.filter(
      (step) =>
        step.kind !== 'read' ||
        !(isDirty(step) || own.some(({ kind, key }) => kind !== 'read' && key === step.key)),
    ),
  );
  return { ...subject, steps };
}
