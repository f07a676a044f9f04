/**
 * A quick test that can prove a lock not linearizable without a search. A lock is the mutex of Knossos: `acquire` and
 * `release` alternate, and any process may release it.
 *
 *     acquire   acquire    violated, unless a release may have taken effect between the two
 */
import type { Operation } from '../../history/operation.ts';
import type { Witness } from '../checker.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

/**
 * Finds two acquires, or two releases, with nothing between them. Null: there are none, but longer contradictions are
 * possible.
 */
export function sameTurnTwice(taken: readonly TakenStep[]): Witness | null {
  const turns = { acquire: [] as Operation[], release: [] as Operation[] };
  for (const { operation, step } of taken) {
    if (step.kind === 'acquire' || step.kind === 'release') turns[step.kind].push(operation);
  }
  const lock = `the lock${ofKey(taken[0]!.step.key)}`;
  return (
    findTwice(turns.acquire, turns.release, `${lock} was not released between them`) ??
    findTwice(turns.release, turns.acquire, `${lock} was not acquired between them`)
  );
}

/** Both lists are in order of invocation. */
function findTwice(same: readonly Operation[], others: readonly Operation[], why: string): Witness | null {
  const succeeded = same.filter(({ outcome }) => outcome === 'ok');
  // `firstToEnd[i]`: among the operations from i on, the one that ends first.
  const firstToEnd = [...succeeded];
  for (let i = succeeded.length - 2; i >= 0; i -= 1) {
    if (firstToEnd[i + 1]!.end < firstToEnd[i]!.end) firstToEnd[i] = firstToEnd[i + 1]!;
  }
  // `latestEnds[i]`: the latest end among the others up to i.
  const latestEnds: number[] = [];
  for (const { end } of others) latestEnds.push(Math.max(latestEnds.at(-1) ?? -1, end));

  for (const first of succeeded) {
    const second = firstToEnd[countBefore(succeeded.length, (i) => succeeded[i]!.start > first.end)];
    if (second === undefined) continue;
    // Another operation may lie between the two if it began before `second` ended, and ended after `first` began.
    const begunCount = countBefore(others.length, (i) => others[i]!.start > second.end);
    if ((latestEnds[begunCount - 1] ?? -1) > first.start) continue;
    return {
      anomaly: null,
      why: [`${describeOperation(first)}, then ${describeOperation(second)}: ${why}`],
      operations: [first, second],
    };
  }
  return null;
}
