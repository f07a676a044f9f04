import type { Witness } from '../../../../src/verify/checkers/checker.ts';
import type { Subject } from '../../../../src/verify/checkers/subject.ts';
import type { Operation } from '../../../../src/verify/history/operation.ts';
import type { KeyStep } from '../../../../src/verify/history/steps.ts';
import { isList, type Value } from '../../../../src/verify/history/value.ts';
import type { Claim } from './comparison.ts';

/** What a witness lacks for its argument; null: nothing. */
export function findGap(
  { why, operations }: Witness,
  subject: Subject,
  { checker, isValid }: Claim,
): string | null {
  const lines = [...why.join(' ').matchAll(/\(line (\d+)\)/g)].map(([, line]) => Number(line));
  if (!lines.every((line) => operations.some((one) => one.line === line)))
    return 'an operation of its sentences';
  const alone = withOthersUnknown(subject, operations);
  if (isValid(alone)) return 'an operation without which the claim holds';
  // Who wrote a value does not matter if an operation contradicts itself, or if final reads differ.
  if (operations.length === 1 || checker.name === 'convergence') return null;
  return isValid(withNamedValues(alone, operations)) ? 'the write of a value that it rests on' : null;
}

/** All but these may have happened or not, in any session, and what they read is not known. */
function withOthersUnknown(subject: Subject, operations: readonly Operation[]): Subject {
  const isKnown = (one: Operation): boolean => one.outcome === 'fail' || operations.includes(one);
  return {
    ...subject,
    operations: subject.operations.map((one) =>
      isKnown(one) ? one : { ...one, session: `other ${one.id}`, outcome: 'info', end: Infinity },
    ),
    steps: subject.operations.map((one) =>
      subject.steps[one.id]!.filter(({ kind }) => isKnown(one) || kind !== 'read'),
    ),
  };
}

/** Reads show no values that only other operations wrote. */
function withNamedValues(subject: Subject, operations: readonly Operation[]): Subject {
  const { steps, initial } = subject;
  const keep = (step: KeyStep): readonly KeyStep[] => {
    const isNamed = (value: Value): boolean => {
      const writes = ({ id }: Operation): boolean =>
        steps[id]!.some((one) => one.kind !== 'read' && one.key === step.key && one.value === value);
      return value === initial || operations.some(writes) || !subject.operations.some(writes);
    };
    if (step.kind === 'cas' && !isNamed(step.from)) return [{ ...step, kind: 'write' }];
    if (step.kind !== 'read') return [step];
    if (isList(step.value)) return [{ ...step, value: step.value.filter(isNamed) }];
    return isNamed(step.value) ? [step] : [];
  };
  return { ...subject, steps: steps.map((own) => own.flatMap(keep)) };
}
