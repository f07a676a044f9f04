/**
 * Finds the gaps in a node's journal of messages. A message may have arrived unrecorded in a gap, so it must not be called
 * lost.
 *
 * A journal consists of batches, each of which covers a span of time. A process first writes a batch of the kind `begin`, and
 * last an `end`, unless it is killed. If the last batch ends at 4.9 s and the node is killed at 5 s, 4.9 s to 5 s is a gap.
 */
import type { ClusterEvent } from '../../model/event.ts';
import type { Batch } from '../../node/process/recording/batch-journal.ts';
import { endsProcess } from '../../model/node-states.ts';

/** A time in which a node may have run, but from which its journal has nothing. */
export interface BlindTime {
  readonly fromUs: number;
  readonly toUs: number;
  /** The recording has failed, as on a full disk. False for the newest moments of a killed or running process. */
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
    const previous = batches[i - 1];
    const next = batches[i];
    const fromUs = previous?.toUs ?? 0;
    const toUs = next?.fromUs ?? Infinity;
    if (toUs <= fromUs) continue;

    // The next batch continues the journal of a process, so batches of that process are missing.
    if (next !== undefined && next.kind !== 'begin') {
      blind.push({ fromUs, toUs, isFailure: true });
      continue;
    }

    // Otherwise the gap lies between two processes, or at an end of the journal. It counts only while a process ran.
    const between = events.filter(({ tMs }) => tMs * 1000 > fromUs && tMs * 1000 < toUs);
    const hasEndedCleanly = previous === undefined || previous.kind === 'end';
    const ranUntilUs = hasEndedCleanly ? fromUs : findStandstillUs(between, toUs);
    const hasRunUnrecorded = between.some(({ name, tMs }) => name === 'started' && tMs * 1000 > ranUntilUs);
    if (hasRunUnrecorded) blind.push({ fromUs, toUs, isFailure: true });
    else if (ranUntilUs > fromUs) {
      // A killed or running process lacks its newest records. A longer silence means that the recording has failed,
      // unless the process was paused, or the cluster was down until a later `up`.
      const silentUs = Math.min(ranUntilUs, (events.at(-1)?.tMs ?? 0) * 1000) - fromUs;
      const mayHaveStoodStill = between.some(({ name }) => name === 'paused' || name === 'up');
      blind.push({ fromUs, toUs: ranUntilUs, isFailure: silentUs > maxLateUs && !mayHaveStoodStill });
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
