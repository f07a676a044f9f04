import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import { nameAlike, type Witness } from '../checker.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

/**
 * Finds a read of a counter that shows less than the sum that was acknowledged before it began, or more than the sum
 * that was attempted before it ended. `compared`: the number of reads that came after an addition.
 */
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
  const sums = (list: readonly TakenStep[], sign: number): readonly number[] => {
    let sum = 0;
    return list.map(
      ({ step }) => (sum += Math.sign(step.value as number) === sign ? (step.value as number) : 0),
    );
  };
  const sure = { plus: sums(acknowledged, 1), minus: sums(acknowledged, -1) };
  const perhaps = { plus: sums(begun, 1), minus: sums(begun, -1) };
  return (read) => {
    const ended = countBefore(acknowledged.length, (i) => acknowledged[i]!.operation.end >= read.start);
    const started = countBefore(begun.length, (i) => begun[i]!.operation.start >= read.end);
    const at = (list: readonly number[], count: number): number => list[count - 1] ?? 0;
    return {
      low: initial + at(sure.plus, ended) + at(perhaps.minus, started),
      high: initial + at(perhaps.plus, started) + at(sure.minus, ended),
      ended,
    };
  };
}
