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
  readonly cluster: ValueOperations;
  /** The first end and the last start of its operations, and the operations that they belong to. */
  readonly firstEnd: number;
  readonly ended: Operation | null;
  readonly lastStart: number;
  readonly started: Operation | null;
}

/**
 * Checks one register whose written values are all different, and differ from the initial one, so that the write of
 * each read is known. It is linearizable if and only if no write began after a read of its value had ended; no two
 * forward zones overlap (each value would have to be older than the other); and no backward zone is inside a forward
 * one (the key would have two values at the same time). Gibbons and Korach, "Testing Shared Memories", SIAM J.
 * Comput. 26(4), 1997, §4. O(n log n).
 *
 * An unknown write that no read shows need not have happened. One that a read shows did happen, and has no end.
 * Returns the contradiction, or null if the register is linearizable. The values must be unique: see
 * `hasUniqueValues`.
 */
export function zoneContradiction(taken: readonly TakenStep[], initial: Value): Witness | null {
  const { key } = taken[0]!.step;
  const values = valuesOf(taken, initial);
  for (const { value, write, reads } of values) {
    const early = reads.find(({ end }) => write !== null && end < write.start);
    if (early !== undefined) return describeFutureRead(keyIs(key, value), write!, early);
  }
  return findOverlap(
    values.filter(wasSeen).map(({ value, write, reads }) => ({
      was: () => keyWas(key, value),
      initial: write === null,
      operations: write === null ? reads : [write, ...reads],
    })),
  );
}

/** Finds two values of one key that real time does not allow one after the other; null: there are none. */
export function findOverlap(clusters: readonly ValueOperations[]): Witness | null {
  const zones = clusters.map(zoneOf);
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

function wasSeen({ write, reads }: Written): boolean {
  return write === null || write.outcome === 'ok' || reads.length > 0;
}

function zoneOf(cluster: ValueOperations): Zone {
  // The initial value was written before everything else.
  let firstEnd = cluster.initial ? -1 : Infinity;
  let lastStart = cluster.initial ? -2 : -Infinity;
  let ended: Operation | null = null;
  let started: Operation | null = null;
  for (const operation of cluster.operations) {
    if (operation.end < firstEnd) [firstEnd, ended] = [operation.end, operation];
    if (operation.start > lastStart) [lastStart, started] = [operation.start, operation];
  }
  return { cluster, firstEnd, ended, lastStart, started };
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
  const between = ({ cluster, firstEnd, ended, lastStart, started }: Zone): string => {
    const was = cluster.was();
    const from = ended === null ? 'from the beginning' : `when ${describeOperation(ended)} ended`;
    return firstEnd < lastStart
      ? `${was} ${from}, and still had this value when ${describeOperation(started!)} began`
      : started === ended
        ? `${was} at some moment during ${describeOperation(ended!)}`
        : `${was} at some moment after ${describeOperation(started!)} began and before ${describeOperation(ended!)} ended`;
  };
  const inside = b.lastStart < b.firstEnd;
  const conclusion = inside
    ? 'so the key had both values at the same time, which a single copy cannot'
    : 'these times overlap, so each value would have to be older than the other one';
  const operations = [a, b].flatMap(({ cluster, ended, started }) => [
    cluster.initial ? null : cluster.operations[0]!,
    ended,
    started,
  ]);
  return {
    anomaly: null,
    why: [between(a), between(b), conclusion],
    operations: operations.filter((operation) => operation !== null),
  };
}
