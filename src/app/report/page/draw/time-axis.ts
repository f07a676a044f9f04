import { bisectRight, pairs, sum } from 'd3-array';
import { finalReadsLane, type TimeRange, type Timeline } from '../page-data.ts';

/** Maps a range of time to shares from 0 to 1, in straight pieces. */
export interface TimeAxis {
  readonly isStretched: boolean;
  toShare(ms: number): number;
  toMs(share: number): number;
}

/** With more operations than this, stretching cannot give each one room. */
const operationsMax = 200;
/** So many operations within a second are a load. */
const crowd = 30;

export function buildEvenAxis({ fromMs, toMs }: TimeRange): TimeAxis {
  return joinPieces([fromMs, Math.max(toMs, fromMs + 1)], [0, 1], false);
}

/**
 * Gives busy moments room, and compresses quiet time. The order of all things stays, and a longer pause is still wider
 * than a shorter one. If stretching cannot help, the axis is even.
 */
export function buildStretchedAxis(timeline: Timeline, range: TimeRange): TimeAxis {
  const isInside = (ms: number | null): ms is number => ms !== null && ms > range.fromMs && ms < range.toMs;
  const inside = timeline.operations.flatMap(({ fromMs }, i) => (isInside(fromMs) ? [i] : []));
  const single = new Set(inside.length <= operationsMax ? inside : dropLoads(timeline, inside));
  if (single.size === 0 || single.size > operationsMax) return buildEvenAxis(range);

  const hasLoad = single.size < inside.length;
  // The start of the cluster is no news, and needs no room.
  const firstMs = timeline.operations[0]!.fromMs;
  const states = timeline.states.map((one) =>
    one.kind === 'leads' && one.fromMs < firstMs ? { ...one, fromMs: firstMs } : one,
  );
  // Within a load, the width of an outage has to show how long it lasted.
  const spans = hasLoad ? [] : [...states, ...timeline.faults, ...timeline.alarms];
  const moments = [
    ...[...single].flatMap((i) => {
      const { fromMs, answeredMs = null, toMs } = timeline.operations[i]!;
      return [fromMs, answeredMs, toMs];
    }),
    ...timeline.messages
      .filter(
        (one) => !timeline.messageClasses[one.class]!.isRoutine && one.operations.some((i) => single.has(i)),
      )
      .flatMap(({ sentMs, arrivedMs }) => [sentMs, arrivedMs]),
    ...spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]),
  ];
  const times = [...new Set([range.fromMs, ...moments.filter(isInside), range.toMs])].toSorted(
    (a, b) => a - b,
  );
  const gaps = pairs(times, (a, b) => b - a);
  // Even the shortest gap gets some width, because an answer and a copy can be microseconds apart.
  const weights = gaps.map((gap) => 0.7 + Math.log1p(gap / 0.5));
  const [weightTotal, msTotal] = [sum(weights), sum(gaps)];
  // A load has no moments of its own here, so it needs its width from the time that it took.
  const evenPart = hasLoad ? Math.max(0.5, 1 - single.size * 0.05) : 0.12;
  const shares = [0];
  for (const [i, gap] of gaps.entries())
    shares.push(shares[i]! + (evenPart * gap) / msTotal + ((1 - evenPart) * weights[i]!) / weightTotal);
  return joinPieces(times, shares, true);
}

function dropLoads({ operations, lanes }: Timeline, indexes: readonly number[]): number[] {
  const inLoad = new Uint8Array(indexes.length);
  for (let i = 0; i + crowd <= indexes.length; i += 1) {
    const spanMs = operations[indexes[i + crowd - 1]!]!.fromMs - operations[indexes[i]!]!.fromMs;
    if (spanMs < 1000) inLoad.fill(1, i, i + crowd);
  }
  // The clients of a load make few operations during an outage, and those still belong to the load.
  const byLane = Map.groupBy(indexes.keys(), (i) => operations[indexes[i]!]!.lane);
  const max = Math.max(...[...byLane.values()].map(({ length }) => length));
  const single = [...byLane].flatMap(([lane, own]) => {
    if (lanes[lane]?.name === finalReadsLane) return [];
    const isPerson = own.length < Math.min(crowd, max / 5);
    if (isPerson) return own;
    const apart = own.filter((i) => inLoad[i] === 0);
    return apart.length < own.length / 2 ? [] : apart;
  });
  return single.map((i) => indexes[i]!);
}

function joinPieces(times: readonly number[], shares: readonly number[], isStretched: boolean): TimeAxis {
  const convert = (from: readonly number[], to: readonly number[], value: number): number => {
    const i = bisectRight(from, value, 1, from.length - 1) - 1;
    return to[i]! + ((value - from[i]!) / (from[i + 1]! - from[i]! || 1)) * (to[i + 1]! - to[i]!);
  };
  return {
    isStretched,
    toShare: (ms) => convert(times, shares, ms),
    toMs: (share) => convert(shares, times, share),
  };
}
