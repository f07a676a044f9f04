import { countBefore } from '../../lib/sorted.ts';

/**
 * Chooses at most `max` items, in their order. Items with a lower rank come first. Within a rank, those that are
 * nearest to one of `moments` come first, so that the diagram is complete around the moments of interest.
 */
export function chooseNearest<T>(
  items: readonly T[],
  max: number,
  moments: readonly number[],
  about: (item: T) => { readonly atMs: number; readonly rank: number },
): readonly T[] {
  if (items.length <= max) return items;
  const sorted = Float64Array.from(moments).toSorted();
  const measured = items.map((item, index) => {
    const { atMs, rank } = about(item);
    return { index, rank, distanceMs: measureDistance(sorted, atMs) };
  });
  const chosen = measured.toSorted((a, b) => a.rank - b.rank || a.distanceMs - b.distanceMs).slice(0, max);
  return chosen.toSorted((a, b) => a.index - b.index).map(({ index }) => items[index]!);
}

function measureDistance(sorted: Float64Array, ms: number): number {
  const next = countBefore(sorted.length, (i) => sorted[i]! >= ms);
  return Math.min((sorted[next] ?? Infinity) - ms, ms - (sorted[next - 1] ?? -Infinity));
}
