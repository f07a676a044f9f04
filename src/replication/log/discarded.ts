import { isWriteEntry, type Entry } from './entry.ts';
import { sameEpoch, type Epoch } from './position.ts';

/**
 * An entry that a node has cut off its log, because a new leader lacked it. `acknowledged` says whether its client was told
 * `ok`, and is absent if this disk cannot know.
 */
export interface DiscardedEntry extends Entry {
  readonly acknowledged?: boolean;
  /** The number of disks that an acknowledgement of the write needed; 1 by default. Absent if it was acknowledged. */
  readonly needs?: number;
  /** The entry was set aside, so that the user can write it back. */
  readonly kept?: true;
}

/** Writes with consecutive indexes that were cut off a log. `acknowledged` is null if it is not known. */
export interface DiscardedRun {
  readonly epoch: Epoch;
  readonly from: number;
  readonly to: number;
  readonly acknowledged: boolean | null;
  readonly needs?: number;
}

/**
 * Groups entries, which are ordered by position, into runs. Entries that are not writes (a new epoch, settings) are
 * left out.
 */
export function runsOf(entries: readonly DiscardedEntry[]): readonly DiscardedRun[] {
  const runs: DiscardedRun[] = [];
  for (const { at, body, needs, acknowledged = null } of entries) {
    if (!isWriteEntry({ body })) continue;
    const run = runs.at(-1);
    const continuesRun =
      run !== undefined &&
      run.to + 1 === at.index &&
      run.acknowledged === acknowledged &&
      run.needs === needs &&
      sameEpoch(run.epoch, at.epoch);
    if (continuesRun) runs[runs.length - 1] = { ...run, to: at.index };
    else
      runs.push({
        epoch: at.epoch,
        from: at.index,
        to: at.index,
        acknowledged,
        ...(needs !== undefined && { needs }),
      });
  }
  return runs;
}
