/**
 * Gives equal elements of a list different names, so that checkers can treat a read as a set of names. The list `[7 7]`
 * has the *copies* `7` and `7 (copy 2)`. So after two appends of 7, a read of `[7]` lacks `7 (copy 2)`. A set has each
 * element once.
 */
import { formatValue, type Value } from '../../history/value.ts';
import { elementsOf, type SubjectKind, type Subject } from '../subject.ts';
import type { Operation } from '../../history/operation.ts';
import { violated, type Finding } from '../checker.ts';
import { describeOperation } from '../words.ts';

export function copyName(element: string, number: number): string {
  return number === 1 ? element : `${element} (copy ${number})`;
}

/** Returns a function that names each element that it gets as the next copy. */
export function countCopies(kind: SubjectKind): (element: Value) => string {
  if (kind !== 'list') return formatValue;
  const counts = new Map<string, number>();
  return (element) => {
    const text = formatValue(element);
    const number = (counts.get(text) ?? 0) + 1;
    counts.set(text, number);
    return copyName(text, number);
  };
}

/** The names of all elements that a read of a set or list shows. */
export function copiesIn(value: Value, kind: SubjectKind): ReadonlySet<string> {
  const elements = elementsOf(value);
  const texts = new Set(elements.map(formatValue));
  return texts.size === elements.length ? texts : new Set(elements.map(countCopies(kind)));
}

function findAbsent(required: Iterable<string>, shown: ReadonlySet<string>): string | null {
  for (const copy of required) if (!shown.has(copy)) return copy;
  return null;
}

/**
 * Finds a copy that a read of `operation` lacks, and returns a function that describes the violation. `required` has, by
 * key, the copies that the read must show, each with the session's earlier operation that had `shown` or `added` it.
 */
export function findAbsentCopy(
  subject: Subject,
  operation: Operation,
  required: ReadonlyMap<string, ReadonlyMap<string, Operation>>,
  how: 'shown' | 'added',
): (() => Finding) | null {
  for (const { kind, key, value } of subject.steps[operation.id]!) {
    const copies = required.get(key);
    if (kind !== 'read' || copies === undefined) continue;
    const element = findAbsent(copies.keys(), copiesIn(value, subject.kind));
    if (element === null) continue;
    const earlier = copies.get(element)!;
    return () => {
      const why = `${describeOperation(operation)} does not show ${element}, which ${describeOperation(earlier)} of the same session had ${how} before`;
      return violated(null, [why], [earlier, operation]);
    };
  }
  return null;
}
