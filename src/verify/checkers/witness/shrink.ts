/**
 * Shrinks the operations of one key that have no valid order to a few that have none either, by delta debugging:
 *
 *     write 1, read → 1, write 2, read → 2, read → 1    becomes    write 1, write 2, read → 1
 *
 * It leaves out only reads, and writes that no remaining read shows (except on counters). A valid order would stay valid
 * without those, so if the rest has no order, the whole history has none. The result need not be the smallest one, but
 * none of its reads can be left out.
 */
import type { OutOfTime } from '../checker.ts';
import type { SubjectKind, TakenStep } from '../subject.ts';
import { withoutUnseen } from '../linearizability/unseen.ts';

/** `impossible` says whether some of the steps have no valid order. */
export function shrink(
  taken: readonly TakenStep[],
  kind: SubjectKind,
  impossible: (some: readonly TakenStep[]) => boolean,
  outOfTime: OutOfTime,
): readonly TakenStep[] {
  const withoutUnread = (some: readonly TakenStep[]): readonly TakenStep[] =>
    withoutUnseen(some, kind, () => true);
  const test = (some: readonly TakenStep[]): readonly TakenStep[] | null => {
    const fewer = withoutUnread(some);
    if (impossible(fewer)) return fewer;
    return impossible(some) ? some : null;
  };

  const start = withoutUnread(taken);
  return dropChunks(impossible(start) ? start : taken, ({ step }) => step.kind === 'read', test, outOfTime);
}

/**
 * Leaves out items in chunks of a half of them, a quarter, and so on down to one. `test` gets the remaining items. It
 * returns them, or some of them, if they are enough, and otherwise null.
 */
export function dropChunks<T>(
  items: readonly T[],
  mayDrop: (item: T) => boolean,
  test: (candidate: readonly T[]) => readonly T[] | null,
  outOfTime: OutOfTime,
): readonly T[] {
  let remaining = items;
  for (let size = Math.max(1, remaining.length >> 1); ; size = Math.max(1, size >> 1)) {
    let changed = false;
    for (let from = 0; from < remaining.length && !outOfTime();) {
      const until = from + size;
      const candidate = remaining.filter((item, i) => i < from || i >= until || !mayDrop(item));
      const enough = candidate.length < remaining.length ? test(candidate) : null;
      changed ||= enough !== null;
      if (enough === null) from = until;
      else remaining = enough;
    }
    if (outOfTime() || (size === 1 && !changed)) return remaining;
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
