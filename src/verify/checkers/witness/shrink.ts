import type { OutOfTime } from '../checker.ts';
import type { SubjectKind, TakenStep } from '../subject.ts';
import { withoutUnseen } from '../linearizability/unseen.ts';

/**
 * Finds fewer operations of one key that have no valid order either. It leaves out operations only if a valid order
 * of the whole would stay valid without them:
 * - reads;
 * - writes that no remaining read shows (except on counters).
 * So if the rest has no order, the whole history has none. The result is not the smallest one, but none of its reads
 * can be left out.
 */
export function shrink(
  taken: readonly TakenStep[],
  kind: SubjectKind,
  impossible: (some: readonly TakenStep[]) => boolean,
  outOfTime: OutOfTime,
): readonly TakenStep[] {
  const seen = (some: readonly TakenStep[]): readonly TakenStep[] => withoutUnseen(some, kind, () => true);
  let few = taken;
  const test = (some: readonly TakenStep[]): boolean => {
    if (!impossible(some)) return false;
    few = some;
    return true;
  };
  test(seen(few));
  return dropChunks(
    few,
    ({ step }) => step.kind === 'read',
    (some) => (test(seen(some)) || test(some) ? few : null),
    outOfTime,
  );
}

/**
 * Leaves out items in chunks of a half of them, a quarter, and so on down to one. `test` gets the remaining items. It
 * returns them, or some of them, if they are enough, and otherwise null.
 */
export function dropChunks<T>(
  items: readonly T[],
  mayDrop: (item: T) => boolean,
  test: (some: readonly T[]) => readonly T[] | null,
  outOfTime: OutOfTime,
): readonly T[] {
  let few = items;
  for (let size = Math.max(1, few.length >> 1); ; size = Math.max(1, size >> 1)) {
    let changed = false;
    for (let from = 0; from < few.length && !outOfTime();) {
      const until = from + size;
      const some = few.filter((item, i) => i < from || i >= until || !mayDrop(item));
      const left = some.length < few.length ? test(some) : null;
      changed ||= left !== null;
      if (left === null) from = until;
      else few = left;
    }
    if (outOfTime() || (size === 1 && !changed)) return few;
  }
}

/** The steps as they were known at a moment: those that had not ended are unknown. */
export function upTo(taken: readonly TakenStep[], moment: number): readonly TakenStep[] {
  return taken.flatMap(({ operation, step }) => {
    if (operation.start > moment) return [];
    if (operation.end <= moment) return [{ operation, step }];
    if (step.kind === 'read') return [];
    return [{ operation: { ...operation, outcome: 'info', end: Infinity } as const, step }];
  });
}
