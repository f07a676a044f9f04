/**
 * Checks in O(n log n) whether one register is linearizable, if all its values are unique (Gibbons and Korach, "Testing
 * Shared Memories", SIAM J. Comput. 26(4), 1997, §4). The *zone* of a value lies between the first end and the last
 * start of its write and its reads. It is *forward* if that end comes first: the key must have had the value all that
 * time. Otherwise it is *backward*: the key had the value at some moment in it.
 *
 *     write x=1   write x=2   read x → 1    the backward zone of 2 is inside the forward zone of 1
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, type Value } from '../../history/value.ts';
import type { Witness } from '../checker.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { TakenStep } from '../subject.ts';
import { keyIs, keyWas, describeOperation } from '../words.ts';

/** The operations of one value, which a key has only once: its write, and the reads that saw it. */
export interface ValueOperations {
  /** A clause such as "x was 3". The caller adds when this was so. */
  readonly was: () => string;
  /** The value was there before the history began. */
  readonly initial: boolean;
  readonly operations: readonly Operation[];
}

interface Zone {
  readonly ofValue: ValueOperations;
  /** The first end and the last start of its operations, and the operations that they belong to. */
  readonly firstEnd: number;
  readonly ended: Operation | null;
  readonly lastStart: number;
  readonly started: Operation | null;
}

/**
 * Returns the contradiction, or null if the register is linearizable. It is if and only if no read ends before its
 * write begins, no two forward zones overlap, and no backward zone is inside a forward one. No value may be written
 * twice, or equal `initial`.
 */
export function zoneContradiction(taken: readonly TakenStep[], initial: Value): Witness | null {
  const { key } = taken[0]!.step;
  const values = valuesOf(taken, initial);
  for (const { value, write, reads } of values) {
    const early = reads.find(({ end }) => write !== null && end < write.start);
    if (early !== undefined) return describeFutureRead(keyIs(key, value), write!, early);
  }
  return findOverlap(
    values.filter(hasHappened).map(({ value, write, reads }) => ({
      was: () => keyWas(key, value),
      initial: write === null,
      operations: write === null ? reads : [write, ...reads],
    })),
  );
}

/** Finds two values of one key that real time does not allow one after the other; null: there are none. */
export function findOverlap(values: readonly ValueOperations[]): Witness | null {
  const zones = values.map(zoneOf);
  const forward = zones
    .filter(({ firstEnd, lastStart }) => firstEnd < lastStart)
    .toSorted((a, b) => a.firstEnd - b.firstEnd);
  for (let i = 1; i < forward.length; i += 1) {
    if (forward[i]!.firstEnd < forward[i - 1]!.lastStart)
      return describeOverlap(forward[i - 1]!, forward[i]!);
  }

  for (const zone of zones.filter(({ firstEnd, lastStart }) => lastStart < firstEnd)) {
    const around = findLastBefore(forward, zone.lastStart);
    if (around !== null && zone.firstEnd < around.lastStart) return describeOverlap(around, zone);
  }
  return null;
}

interface Written {
  readonly value: Value;
  /** Null: the value was there before the history began. */
  readonly write: Operation | null;
  readonly reads: Operation[];
}

function valuesOf(taken: readonly TakenStep[], initial: Value): readonly Written[] {
  const values = new Map<string, Written>([
    [formatValue(initial), { value: initial, write: null, reads: [] }],
  ]);
  for (const { operation, step } of taken) {
    if (step.kind === 'write') {
      values.set(formatValue(step.value), { value: step.value, write: operation, reads: [] });
    }
  }
  for (const { operation, step } of taken) {
    if (step.kind === 'read') values.get(formatValue(step.value))!.reads.push(operation);
  }
  return [...values.values()];
}

/** An unknown write that no read shows need not have happened. One that a read shows did happen, and has no end. */
function hasHappened({ write, reads }: Written): boolean {
  return write === null || write.outcome === 'ok' || reads.length > 0;
}

function zoneOf(ofValue: ValueOperations): Zone {
  // The initial value was written before everything else.
  let firstEnd = ofValue.initial ? -1 : Infinity;
  let lastStart = ofValue.initial ? -2 : -Infinity;
  let ended: Operation | null = null;
  let started: Operation | null = null;
  for (const operation of ofValue.operations) {
    if (operation.end < firstEnd) [firstEnd, ended] = [operation.end, operation];
    if (operation.start > lastStart) [lastStart, started] = [operation.start, operation];
  }
  return { ofValue, firstEnd, ended, lastStart, started };
}

function findLastBefore(forward: readonly Zone[], instant: number): Zone | null {
  return forward[countBefore(forward.length, (i) => forward[i]!.firstEnd >= instant) - 1] ?? null;
}

function describeFutureRead(is: string, write: Operation, read: Operation): Witness {
  return {
    anomaly: 'future read',
    why: [
      `${describeOperation(read)} ended before ${describeOperation(write)}, the only write of ${is}, began`,
    ],
    operations: [read, write],
  };
}

function describeOverlap(a: Zone, b: Zone): Witness {
  const describeZone = ({ ofValue, firstEnd, ended, lastStart, started }: Zone): string => {
    const was = ofValue.was();
    const from = ended === null ? 'from the beginning' : `when ${describeOperation(ended)} ended`;
    if (firstEnd < lastStart)
      return `${was} ${from}, and still had this value when ${describeOperation(started!)} began`;
    if (started === ended) return `${was} at some moment during ${describeOperation(ended!)}`;
    return `${was} at some moment after ${describeOperation(started!)} began and before ${describeOperation(ended!)} ended`;
  };

  const inside = b.lastStart < b.firstEnd;
  const conclusion = inside
    ? 'so the key had both values at the same time, which a single copy cannot'
    : 'these times overlap, so each value would have to be older than the other one';
  const operations = [a, b].flatMap(({ ofValue, ended, started }) => [
    ofValue.initial ? null : ofValue.operations[0]!,
    ended,
    started,
  ]);
  return {
    anomaly: null,
    why: [describeZone(a), describeZone(b), conclusion],
    operations: operations.filter((operation) => operation !== null),
  };
}
