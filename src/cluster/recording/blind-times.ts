import type { ClusterEvent } from '../../model/event.ts';
import type { Batch } from '../../node/process/recording/batch-journal.ts';
import { endsProcess } from '../../model/node-states.ts';

/** A time in which a node may have run, but from which its journal has nothing. */
export interface BlindTime {
  readonly fromUs: number;
  readonly toUs: number;
  /** False for the last moments of a killed process, and for the present of a running one. */
  readonly isFailure: boolean;
}

/** The journal of a live process is at most this late: one quiet round of probes, with a margin. */
const maxLateUs = 3_000_000;

/** `events` are those of this node and those of the whole cluster. */
export function findBlindTimes(
  batches: readonly Batch<unknown>[],
  events: readonly ClusterEvent[],
): readonly BlindTime[] {
  const blind: BlindTime[] = [];
  for (let i = 0; i <= batches.length; i += 1) {
    const [before, next] = [batches[i - 1], batches[i]];
    const fromUs = before?.toUs ?? 0;
    const toUs = next?.fromUs ?? Infinity;
    if (toUs <= fromUs) continue;
    if (next !== undefined && next.kind !== 'begin') {
      blind.push({ fromUs, toUs, isFailure: true });
      continue;
    }
    const between = events.filter(({ tMs }) => tMs * 1000 > fromUs && tMs * 1000 < toUs);
    const endUs = before === undefined || before.kind === 'end' ? fromUs : findStandstillUs(between, toUs);
    // A later process has run, and has recorded nothing.
    const hasRunAgain = between.some(({ name, tMs }) => name === 'started' && tMs * 1000 > endUs);
    if (hasRunAgain) blind.push({ fromUs, toUs, isFailure: true });
    else if (endUs > fromUs) {
      const silentUs = Math.min(endUs, (events.at(-1)?.tMs ?? 0) * 1000) - fromUs;
      const isPaused = between.some(({ name }) => name === 'paused' || name === 'up');
      blind.push({ fromUs, toUs: endUs, isFailure: silentUs > maxLateUs && !isPaused });
    }
  }
  return blind;
}

/** The time from which a process has not run any more: its death, or a pause that lasted until its death. */
function findStandstillUs(events: readonly ClusterEvent[], latestUs: number): number {
  let pausedUs: number | null = null;
  for (const { name, tMs } of events) {
    if (name === 'paused') pausedUs ??= tMs * 1000;
    else if (name === 'resumed') pausedUs = null;
    else if (endsProcess({ name }) || name === 'up') return pausedUs ?? tMs * 1000;
  }
  return latestUs;
}
