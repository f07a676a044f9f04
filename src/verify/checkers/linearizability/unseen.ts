/**
 * Leaves out the writes of one key that no read shows. An order that explains the other operations with such a write
 * explains them without it too. Checkers use this for writes with an unknown outcome, which need not have happened:
 *
 *     write x=1   write x=2 (unknown)   write x=3 (unknown)   read x → 3    `write x=2` is left out
 */
import type { KeyStep } from '../../history/steps.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { stringIn } from '../values/pieces.ts';
import { elementsOf, type SubjectKind, type TakenStep } from '../subject.ts';

/**
 * Only the writes that `mayDrop` accepts are left out. Counters keep all writes, because their amounts cannot be told
 * apart, and so do locks, where each operation allows the next one.
 */
export function withoutUnseen(
  taken: readonly TakenStep[],
  kind: SubjectKind,
  mayDrop: (candidate: TakenStep) => boolean,
): readonly TakenStep[] {
  if (kind === 'counter' || kind === 'lock' || !taken.some(mayDrop)) return taken;
  if (kind === 'string') return withoutUnseenText(taken, mayDrop);

  // A cas that is left out may have been the only operation that saw another write, so repeat until nothing changes.
  let kept = taken;
  for (;;) {
    const seen = new Set(kept.flatMap(({ step }) => seenBy(step, kind)));
    const remaining = kept.filter(
      (candidate) =>
        candidate.step.kind === 'read' || !mayDrop(candidate) || seen.has(formatValue(candidate.step.value)),
    );
    if (remaining.length === kept.length) return kept;
    kept = remaining;
  }
}

/** Does the same for strings. A text that no read contains was replaced before all reads, or written after them. */
function withoutUnseenText(
  taken: readonly TakenStep[],
  mayDrop: (candidate: TakenStep) => boolean,
): readonly TakenStep[] {
  const reads = new Set(taken.flatMap(({ step }) => (step.kind === 'read' ? [stringIn(step.value)] : [])));
  const isSeen = (text: string): boolean => [...reads].some((read) => read.includes(text));
  return taken.filter(
    (candidate) =>
      candidate.step.kind === 'read' || !mayDrop(candidate) || isSeen(stringIn(candidate.step.value)),
  );
}

function seenBy(step: KeyStep, kind: SubjectKind): readonly string[] {
  if (step.kind === 'cas') return [formatValue(step.from)];
  if (step.kind !== 'read') return [];
  return kind === 'set' || kind === 'list'
    ? elementsOf(step.value).map(formatValue)
    : valuesIn(step.value).map(formatValue);
}

/** Whether the operation has no known outcome. Failed operations never get here. */
export function isUnknown({ operation }: TakenStep): boolean {
  return operation.outcome !== 'ok';
}
