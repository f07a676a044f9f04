import type { JsonDelta } from '../../lib/json-delta.ts';

/**
 * The part of a cluster's record that all its processes need to record what happens. They stamp their records with the
 * recording time: the machine's monotonic clock minus `zeroMs`. Each `up` writes these facts again.
 */
export interface RecordingFacts {
  /** The version of replab. */
  readonly version: string;
  /** The wall clock at recording time 0, in ms since 1970. */
  readonly originMs: number;
  /** The monotonic clock of the machine at that time. It is negative if the machine has restarted since. */
  readonly zeroMs: number;
}

/** The name of the journal of snapshots. */
export const snapshotJournal = 'snapshots';

/** A line of the journal of snapshots. The first line of each file has a whole snapshot as its delta. */
export interface SnapshotLine {
  readonly delta: JsonDelta;
  /** Snapshots before this one could not be written. */
  readonly isAfterFailure?: true;
}
