/**
 * Checks in O(n log n) whether one list is linearizable, if all its appended elements are different.
 *
 *     append 1   append 2   read → [1]    violated: the read belongs before `append 2`, which had ended
 *
 * The longest read gives the order of the appends, and each read shows how many appends came before it. So each
 * operation has an *ordinal*. Appends that the longest read does not show come after all others. The list is
 * linearizable if and only if every read is a prefix of the longest one, and no operation ended before another one with
 * a lower ordinal began.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue } from '../../history/value.ts';
import type { Witness } from '../checker.ts';
import { elementsOf, type TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

interface Placed {
  readonly operation: Operation;
  readonly isRead: boolean;
  /**
   * For a read, the number of its elements. The append of the n-th element has n - 0.5, so it comes before the reads
   * that show it.
   */
  readonly ordinal: number;
}

/** Takes the steps on one list. Returns the contradiction, or null if the list is linearizable. */
export function listContradiction(taken: readonly TakenStep[]): Witness | null {
  const reads = taken.filter(({ step }) => step.kind === 'read');
  const appends = new Map(
    taken.flatMap(({ operation, step }) =>
      step.kind === 'append' ? [[formatValue(step.value), operation]] : [],
    ),
  );
  const longest = longestRead(reads);
  const order = longest === null ? [] : elementsOf(longest.step.value).map(formatValue);
  const twice = firstRepeated(order);
  if (twice !== undefined && longest !== null)
    return describeRepeated(longest.operation, twice, appends.get(twice));
  for (const { operation, step } of reads) {
    const seen = elementsOf(step.value);
    const at = seen.findIndex((element, i) => formatValue(element) !== order[i]);
    if (at >= 0) {
      return {
        anomaly: 'incompatible order',
        why: [
          `${describeOperation(operation)} has ${formatValue(seen[at]!)} as element ${at + 1}, where ${describeOperation(longest!.operation)} has another; a list that only grows has one order`,
        ],
        operations: [operation, longest!.operation],
      };
    }
  }
  return orderContradiction(placeAll(reads, appends, order), taken[0]?.step.key ?? '');
}

export function firstRepeated(texts: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return texts.find((text) => seen.size === seen.add(text).size);
}

function describeRepeated(read: Operation, element: string, append: Operation | undefined): Witness {
  return {
    anomaly: 'duplicate element',
    why: [`${describeOperation(read)} shows ${element} more than once, and it was appended once`],
    operations: append === undefined ? [read] : [read, append],
  };
}

function longestRead(reads: readonly TakenStep[]): TakenStep | null {
  let longest: TakenStep | null = null;
  let length = -1;
  for (const read of reads) {
    const size = elementsOf(read.step.value).length;
    if (size > length) [longest, length] = [read, size];
  }
  return longest;
}

/**
 * Gives each operation its ordinal. An unknown append that no read shows is left out, because it need not have
 * happened.
 */
function placeAll(
  reads: readonly TakenStep[],
  appends: ReadonlyMap<string, Operation>,
  order: readonly string[],
): readonly Placed[] {
  const rank = new Map(order.map((element, i) => [element, i + 1]));
  const placed: Placed[] = [];
  for (const [element, operation] of appends) {
    const ordinal = rank.get(element);
    if (ordinal !== undefined) placed.push({ operation, isRead: false, ordinal: ordinal - 0.5 });
    else if (operation.outcome === 'ok') placed.push({ operation, isRead: false, ordinal: order.length + 1 });
  }
  for (const { operation, step } of reads) {
    placed.push({ operation, isRead: true, ordinal: elementsOf(step.value).length });
  }
  return placed;
}

/** Finds an operation that began after one with a higher ordinal had ended. */
function orderContradiction(placed: readonly Placed[], key: string): Witness | null {
  const byStart = placed.toSorted((a, b) => a.operation.start - b.operation.start);
  const byEnd = placed.toSorted((a, b) => a.operation.end - b.operation.end);
  let ended = 0;
  let greatest: Placed | null = null;
  for (const current of byStart) {
    while (ended < byEnd.length && byEnd[ended]!.operation.end < current.operation.start) {
      const other = byEnd[ended]!;
      if (greatest === null || other.ordinal > greatest.ordinal) greatest = other;
      ended += 1;
    }
    if (greatest !== null && greatest.ordinal > current.ordinal)
      return describeBackwards(greatest, current, placed, key);
  }
  return null;
}

function describeBackwards(later: Placed, earlier: Placed, placed: readonly Placed[], key: string): Witness {
  const when = `although ${describeOperation(later.operation)} had ended before it began`;
  const readThatShows = placed.find(({ isRead, ordinal }) => isRead && ordinal > earlier.ordinal);
  const operations = [
    later.operation,
    earlier.operation,
    ...(readThatShows === undefined ? [] : [readThatShows.operation]),
  ];
  return {
    anomaly: earlier.isRead ? 'stale read' : null,
    why: [
      earlier.isRead
        ? `${describeOperation(earlier.operation)} shows the list${ofKey(key)} with ${earlier.ordinal} elements, ${when}, which comes later in it`
        : `${describeOperation(earlier.operation)} comes earlier in the list${ofKey(key)} than ${describeOperation(later.operation)}, ${when}`,
    ],
    operations,
  };
}
