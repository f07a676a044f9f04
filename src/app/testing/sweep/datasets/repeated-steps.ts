/**
 * Finds a number that a retry has moved one step too far, although no commit seems repeated. From a balance of 500, a program
 * retries this transaction after a lost reply:
 *
 *   insert into payments values ('k1') on conflict do nothing;
 *   update wallets set balance = balance - 20;
 *
 * A commit is named after its first statement that has written. That is the INSERT in the first attempt and the UPDATE in the
 * second, so the counts of `direction.ts` show no repeat. But the UPDATE has committed twice, and 460 is one step beyond 480.
 */
import type { FieldChange } from './differences.ts';

/** A column that a statement accumulates, as in `n = n + 5`. The statement has committed more often than in the clean runs. */
export interface RepeatedStep {
  /** In lower case, as a trace has them. */
  readonly tables: readonly string[];
  readonly column: string;
  /** The numbers by which it moves the column, without their signs. Empty unless it was repeated with the same values. */
  readonly amounts: readonly number[];
}

/** `excess`: this run's number minus that of the clean run. `cleanMove`: how far the clean run has moved it, or NaN. */
export function isOneMoreStep(
  { one, field }: FieldChange,
  excess: number,
  cleanMove: number,
  steps: readonly RepeatedStep[],
): boolean {
  // A correct program may raise a counter of generations, or a version, in each attempt.
  if (excess === 0 || isClose(Math.abs(excess), 1)) return false;

  const table = one.item.owner.split('.').at(-1)!.toLowerCase();
  // A field inside JSON has the name of its column first.
  const column = field.split('.')[0]!.toLowerCase();
  return steps
    .filter((step) => step.column === column && step.tables.includes(table))
    .some(
      // If several commits move the number, only the statement tells the size of one step.
      ({ amounts }) =>
        isClose(excess, cleanMove) || amounts.some((amount) => isClose(Math.abs(excess), amount)),
    );
}

/** Decimals are not exact in binary: 499.8 - 499.9 is not 499.9 - 500. */
function isClose(value: number, step: number): boolean {
  return Math.abs(value - step) <= Math.abs(step) / 1000;
}
