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

/** After a last gap of this length, writes have not recovered, even if an earlier gap was longer. */
const openGapMs = 1000;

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
  const lastGapMs = survives(last) ? 0 : Math.round(endMs) - lastMs;
  if (lastGapMs > Math.min(longest.ms, openGapMs)) return { ms: lastGapMs, fromMs: lastMs, recovered: false };
  return times.length < 2 ? null : { ...longest, recovered: true };
}

/** Sorts the worst gap first: one that has not ended, and then the longest. */
export function compareGaps(a: WriteGap, b: WriteGap): number {
  return Number(a.recovered) - Number(b.recovered) || b.ms - a.ms;
}
