import type { Operation } from '../../history/operation.ts';
import type { Witness } from '../checker.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

/**
 * Finds two operations of the same kind on a lock with nothing between them: it was acquired twice and not released,
 * or the reverse. Null: there are none, but longer contradictions are possible.
 */
export function sameTurnTwice(taken: readonly TakenStep[]): Witness | null {
  const turns = { acquire: [] as Operation[], release: [] as Operation[] };
  for (const { operation, step } of taken) {
    if (step.kind === 'acquire' || step.kind === 'release') turns[step.kind].push(operation);
  }
  return (
    findTwice(
      turns.acquire,
      turns.release,
      `the lock${ofKey(taken[0]!.step.key)} was not released between them`,
    ) ??
    findTwice(
      turns.release,
      turns.acquire,
      `the lock${ofKey(taken[0]!.step.key)} was not acquired between them`,
    )
  );
}

/** Both lists are in order of invocation. */
function findTwice(same: readonly Operation[], others: readonly Operation[], why: string): Witness | null {
  const known = same.filter(({ outcome }) => outcome === 'ok');
  // `next[i]`: among the operations from i on, the first to end.
  const next = [...known];
  for (let i = known.length - 2; i >= 0; i -= 1) if (next[i + 1]!.end < next[i]!.end) next[i] = next[i + 1]!;
  // `ends[i]`: when the last of the others up to i ended.
  let last = -1;
  const ends = others.map(({ end }) => (last = Math.max(last, end)));
  for (const first of known) {
    const second = next[countBefore(known.length, (i) => known[i]!.start > first.end)];
    if (second === undefined) continue;
    const begun = countBefore(others.length, (i) => others[i]!.start > second.end);
    if ((ends[begun - 1] ?? -1) > first.start) continue;
    return {
      anomaly: null,
      why: [`${describeOperation(first)}, then ${describeOperation(second)}: ${why}`],
      operations: [first, second],
    };
  }
  return null;
}
