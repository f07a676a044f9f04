/**
 * Adds to the cluster's recording the facts about messages that only the proxy knows: the exact times of faults, and the
 * dropped frames. For example, `link --loss` drops a message of n1. The record `['n1', sentUs]` lets a report show it as lost.
 */
import type { ActiveFault } from '../../faults/fault.ts';
import { frameHeaderBytes, readSentUs } from '../../node/process/frame.ts';
import { BatchJournal } from '../../node/process/recording/batch-journal.ts';
import type { RecordingTarget } from '../../node/process/recording/journal.ts';
import { proxyJournals, type FaultsRecord, type LossRecord } from '../../node/process/recording/records.ts';
import type { NodeId } from '../../replication/node-id.ts';

/** An urgent record is written at once, and does not wait for a batch. */
const isUrgent = true;

export class LinkRecorder {
  readonly #faults: BatchJournal<FaultsRecord>;
  readonly #losses: BatchJournal<LossRecord>;

  constructor(target: RecordingTarget) {
    this.#faults = new BatchJournal(target, proxyJournals.faults);
    this.#losses = new BatchJournal(target, proxyJournals.losses);
    this.noteFaults([]);
  }

  /** `faults` are all that are in force from now on. */
  noteFaults(faults: readonly ActiveFault[]): void {
    const nowUs = this.#faults.nowUs();
    this.#faults.add([nowUs, faults], nowUs, isUrgent);
  }

  /** `frame` is the first frame of a message. The sender and the time of sending identify the message. */
  noteLost(from: NodeId, frame: Buffer): void {
    const sentUs = readSentUs(frame, frameHeaderBytes);
    if (sentUs !== null) this.#losses.add([from, sentUs], this.#losses.nowUs(), isUrgent);
  }

  close(): void {
    this.#faults.close();
    this.#losses.close();
  }
}
