import { readRecord } from '../state/cluster-record.ts';
import { createRecordingClock } from '../../node/process/recording/recording-clock.ts';

/** The clock of the recording of the cluster in `dir`, in ms. */
export function openRecordingClock(dir: string): () => number {
  const read = readRecord(dir);
  // Without a record there is no recording, and any monotonic clock will do.
  return createRecordingClock((read.type === 'record' ? read.record.recording?.zeroMs : null) ?? 0);
}
