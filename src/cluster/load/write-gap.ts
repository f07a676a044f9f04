/**
 * Measures downtime as clients see it: the longest gap between acknowledgements of writes that survive.
 *
 *     acknowledged at   0.1  0.2  0.3  0.4  0.5            2.3  2.4
 *     lost later                       ✗    ✗                          the gap is 2.0 s, from 0.3 to 2.3
 *
 * A lost write does not end a gap, or asynchronous replication would seem to be available while it loses data.
 */
import type { Operation } from '../../verify/history/operation.ts';

export interface WriteGap {
  /** The length of the longest gap, and when it began on the clock of the history. */
  readonly ms: number;
  readonly fromMs: number;
  /** False: writes still failed when the clients ended. `ms` is then the time for which they had failed. */
  readonly recovered: boolean;
}

/** Writes have not recovered if so many of the last ones in a row did not survive. Fewer can be chance, as on a lossy link. */
const minFailures = 3;
/** Their gap must also be the longest, or have at least this length. */
const openGapMs = 500;

/**
 * `writes`: those that the clients began between `startMs` and `endMs`. The time before the first acknowledgement, and that after
 * the last one, count only if a write has failed in them. Null: there are too few writes for a gap.
 */
export function measureWriteGap(
  writes: readonly Operation[],
  survives: (write: Operation) => boolean,
  { startMs, endMs }: { readonly startMs: number; readonly endMs: number },
): WriteGap | null {
  const inOrder = writes.toSorted((a, b) => a.start - b.start);
  const [first, last] = [inOrder.at(0), inOrder.at(-1)];
  if (first === undefined || last === undefined) return null;

  const acknowledgedMs = inOrder.filter(survives).map((write) => write.endMs!);
  const times = [...(survives(first) ? [] : [startMs]), ...acknowledgedMs].toSorted((a, b) => a - b);
  let longest = { ms: 0, fromMs: startMs };
  for (let i = 1; i < times.length; i += 1) {
    const ms = Math.round(times[i]! - times[i - 1]!);
    if (ms > longest.ms) longest = { ms, fromMs: Math.round(times[i - 1]!) };
  }

  const lastMs = Math.round(times.at(-1)!);
  const lastGap = { ms: survives(last) ? 0 : Math.round(endMs) - lastMs, fromMs: lastMs };
  const failuresAtEnd = inOrder.length - 1 - inOrder.findLastIndex(survives);
  const isOpen = failuresAtEnd >= minFailures && lastGap.ms > Math.min(longest.ms, openGapMs);
  if (isOpen || acknowledgedMs.length === 0) return { ...lastGap, recovered: false };
  return times.length < 2 ? null : { ...(lastGap.ms > longest.ms ? lastGap : longest), recovered: true };
}

/** Sorts the worst gap first: one that has not ended, and then the longest. */
export function compareGaps(a: WriteGap, b: WriteGap): number {
  return Number(a.recovered) - Number(b.recovered) || b.ms - a.ms;
}
