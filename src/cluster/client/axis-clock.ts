import { readRecord } from '../state/cluster-record.ts';
import { createAxisClock } from '../../node/process/recording/axis.ts';

/** The clock of the recording of the cluster in `dir`, in ms. */
export function openAxisClock(dir: string): () => number {
  const read = readRecord(dir);
  // Without a record there is no recording, and any monotonic clock will do.
  return createAxisClock((read.type === 'record' ? read.record.recording?.zeroMs : null) ?? 0);
}
