import type { KeyStep } from '../../history/steps.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { stringIn } from '../values/pieces.ts';
import { elementsOf, type SubjectKind, type TakenStep } from '../subject.ts';

/**
 * Leaves out writes on one key that no read shows, if `mayGo` allows it: an order that explains the rest with such a
 * write explains it without the write too. Counters keep all writes, because their amounts cannot be distinguished,
 * and so do locks, where each operation allows the next one. A cas that is left out may have been the only operation
 * that saw another write, so this is repeated until nothing changes.
 */
export function withoutUnseen(
  taken: readonly TakenStep[],
  kind: SubjectKind,
  mayGo: (one: TakenStep) => boolean,
): readonly TakenStep[] {
  if (kind === 'counter' || kind === 'lock' || !taken.some(mayGo)) return taken;
  if (kind === 'string') return withoutUnseenText(taken, mayGo);
  let rest = taken;
  for (;;) {
    const seen = new Set(rest.flatMap(({ step }) => seenBy(step, kind)));
    const left = rest.filter(
      (one) => one.step.kind === 'read' || !mayGo(one) || seen.has(formatValue(one.step.value)),
    );
    if (left.length === rest.length) return rest;
    rest = left;
  }
}

/** Does the same for strings. A text that no read contains was replaced before all reads, or written after them. */
function withoutUnseenText(
  taken: readonly TakenStep[],
  mayGo: (one: TakenStep) => boolean,
): readonly TakenStep[] {
  const reads = new Set(taken.flatMap(({ step }) => (step.kind === 'read' ? [stringIn(step.value)] : [])));
  const isSeen = (text: string): boolean => [...reads].some((read) => read.includes(text));
  return taken.filter((one) => one.step.kind === 'read' || !mayGo(one) || isSeen(stringIn(one.step.value)));
}

function seenBy(step: KeyStep, kind: SubjectKind): readonly string[] {
  if (step.kind === 'cas') return [formatValue(step.from)];
  if (step.kind !== 'read') return [];
  return kind === 'set' || kind === 'list'
    ? elementsOf(step.value).map(formatValue)
    : valuesIn(step.value).map(formatValue);
}

export function isUnknown({ operation }: TakenStep): boolean {
  return operation.outcome !== 'ok';
}
