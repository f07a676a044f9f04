import type { ActiveFault } from '../../faults/fault.ts';
import { frameHeaderBytes, readSentUs } from '../../node/process/frame.ts';
import { BatchJournal } from '../../node/process/recording/batch-journal.ts';
import type { RecordingTarget } from '../../node/process/recording/journal.ts';
import { proxyJournals, type FaultsRecord, type LossRecord } from '../../node/process/recording/records.ts';
import type { NodeId } from '../../replication/node-id.ts';

/** Records the facts about messages that only the proxy knows: the exact times of faults, and the dropped frames. */
export class LinkRecorder {
  readonly #faults: BatchJournal<FaultsRecord>;
  readonly #losses: BatchJournal<LossRecord>;

  constructor(target: RecordingTarget) {
    this.#faults = new BatchJournal(target, proxyJournals.faults);
    this.#losses = new BatchJournal(target, proxyJournals.losses);
    this.noteFaults([]);
  }

  noteFaults(faults: readonly ActiveFault[]): void {
    const nowUs = this.#faults.nowUs();
    this.#faults.add([nowUs, faults], nowUs, true);
  }

  /** `frame` is the first frame of a message. */
  noteLost(from: NodeId, frame: Buffer): void {
    const sentUs = readSentUs(frame, frameHeaderBytes);
    if (sentUs !== null) this.#losses.add([from, sentUs], this.#losses.nowUs(), true);
  }

  close(): void {
    this.#faults.close();
    this.#losses.close();
  }
}
