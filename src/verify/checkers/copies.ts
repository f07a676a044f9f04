import { formatValue, type Value } from '../history/value.ts';
import { elementsOf, type SubjectKind } from './subject.ts';

/** A list has an element as often as it was appended, so claims count its copies. A set has an element once. */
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

/** The names of all that a read of a set or list shows. */
export function copiesIn(value: Value, kind: SubjectKind): ReadonlySet<string> {
  const elements = elementsOf(value);
  const texts = new Set(elements.map(formatValue));
  return texts.size === elements.length ? texts : new Set(elements.map(countCopies(kind)));
}

export function findAbsent(due: Iterable<string>, shown: ReadonlySet<string>): string | null {
  for (const copy of due) if (!shown.has(copy)) return copy;
  return null;
}
