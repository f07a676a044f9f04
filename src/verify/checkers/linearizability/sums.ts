/**
 * Checks the reads of a counter against the additions, without a search. A read cannot show less than the sum that was
 * acknowledged before it began, or more than the sum that was attempted before it ended:
 *
 *     add 2   add 3 (outcome unknown)   read    the read may show 2 to 5; 1 is a lost update
 */
import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import { nameAlike, type Witness } from '../checker.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

/** `found`: the first read outside its bounds. `compared`: the number of reads that came after an addition. */
export function sumContradiction(
  key: string,
  taken: readonly TakenStep[],
  initial: Value,
): { readonly found: Witness | null; readonly compared: number } {
  const adds = taken.filter(({ step }) => step.kind === 'add');
  const bounds = boundsOf(adds, typeof initial === 'number' ? initial : 0);
  let compared = 0;
  for (const { operation, step } of taken) {
    if (step.kind !== 'read') continue;
    const value = (step.value as number | null) ?? 0;
    const { low, high, ended } = bounds(operation);
    if (ended > 0) compared += 1;
    if (value >= low && value <= high) continue;

    const before = adds.map((add) => add.operation).filter(({ end }) => end < operation.start);
    const why =
      value < low
        ? `at least ${low} had been acknowledged${ofKey(key)} before it began`
        : `at most ${high} had been attempted${ofKey(key)} before it ended`;
    const found = {
      anomaly: value < low ? 'lost update' : 'more than was added',
      why: [`${describeOperation(operation)} is ${value < low ? 'too little' : 'too much'}: ${why}`],
      operations: [...nameAlike(before), operation],
    };
    return { found, compared };
  }
  return { found: null, compared };
}

interface Bounds {
  readonly low: number;
  readonly high: number;
  /** The number of additions that had ended. */
  readonly ended: number;
}

/**
 * The least and the greatest sum that a read can show. Additions that were acknowledged before the read count for
 * both. Those that began before it ended count for one of them: positive ones for the greatest sum, negative ones for
 * the least.
 */
function boundsOf(adds: readonly TakenStep[], initial: number): (read: Operation) => Bounds {
  const acknowledged = adds
    .filter(({ operation }) => operation.outcome === 'ok')
    .toSorted((a, b) => a.operation.end - b.operation.end);
  const begun = adds.toSorted((a, b) => a.operation.start - b.operation.start);
  /** The running totals of the positive (1) or the negative (-1) amounts. */
  const runningTotals = (list: readonly TakenStep[], sign: 1 | -1): readonly number[] => {
    let sum = 0;
    return list.map(({ step }) => {
      const amount = step.value as number;
      if (Math.sign(amount) === sign) sum += amount;
      return sum;
    });
  };
  const certain = { plus: runningTotals(acknowledged, 1), minus: runningTotals(acknowledged, -1) };
  const possible = { plus: runningTotals(begun, 1), minus: runningTotals(begun, -1) };

  return (read) => {
    const ended = countBefore(acknowledged.length, (i) => acknowledged[i]!.operation.end >= read.start);
    const started = countBefore(begun.length, (i) => begun[i]!.operation.start >= read.end);
    const totalOf = (list: readonly number[], count: number): number => list[count - 1] ?? 0;
    return {
      low: initial + totalOf(certain.plus, ended) + totalOf(possible.minus, started),
      high: initial + totalOf(possible.plus, started) + totalOf(certain.minus, ended),
      ended,
    };
  };
}
