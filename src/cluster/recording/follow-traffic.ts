/**
 * Follows the messages between the nodes of a running cluster for a live screen, as `tail -f` follows a file.
 *
 * Each node appends records of its messages to a journal. A poll reads only the new bytes, and forgets the records from
 * before the time that the screen shows, so its cost does not grow with the cluster's age. One exception: a write that was
 * sent at 2 s into a partition is still kept when the screen begins at 60 s, because the message is still under way.
 */
import { tryOr } from '../../lib/try-or.ts';
import { createRecordingClock } from '../../node/process/recording/recording-clock.ts';
import { parseBatch, type Batch } from '../../node/process/recording/batch-journal.ts';
import type { JournalFile } from '../../node/process/recording/journal.ts';
import {
  proxyJournals,
  type LossRecord,
  type NodeJournalRecord,
} from '../../node/process/recording/records.ts';
import type { MessageNotes } from '../../replication/messages/message-notes.ts';
import { findMode } from '../../replication/modes.ts';
import { isNodeName, type NodeId } from '../../replication/node-id.ts';
import { readRecord } from '../state/cluster-record.ts';
import { readFileEnd } from '../os/file-part.ts';
import { findJournals, splitLines } from './files.ts';
import { isFollowed, listTraffic, findEndMs, type NodeTraffic, type PassingMessage } from './traffic.ts';

/** The traffic of a running cluster, as far as one poll knows it. */
export interface FollowedTraffic extends NodeTraffic {
  /** The time of the poll, in ms since the recording's origin. */
  readonly atMs: number;
  /** A poll skips records if there are too many. None has been skipped since this time. */
  readonly wholeFromMs: number;
  /** The links, as `n1 n3`, on which more than `maxWaiting` messages have waited. `messages` lacks the later ones. */
  readonly fullLinks?: ReadonlySet<string>;
}

/** How many old messages that are still under way are kept for each link. Each poll has to handle them all again. */
export const maxWaiting = 200;

export class TrafficFollower {
  readonly nowMs: () => number;
  readonly #dir: string;
  readonly #notes: MessageNotes | undefined;
  readonly #maxBytes: number;
  readonly #tails = new Map<string, JournalTail>();
  #journals = new Map<NodeId, readonly Batch<NodeJournalRecord>[]>();
  #losses: readonly LossRecord[] = [];
  #wholeFromUs = 0;
  #fullLinks: ReadonlySet<string> = new Set();

  /** Null if the cluster's record cannot be read. One poll reads at most `maxBytes`, and skips older records. */
  static open(dir: string, maxBytes: number): TrafficFollower | null {
    const read = readRecord(dir);
    if (read.type !== 'record' || read.record.recording === undefined) return null;
    const { spec, recording } = read.record;
    return new TrafficFollower(
      dir,
      findMode(spec.mode)?.notes,
      createRecordingClock(recording.zeroMs),
      maxBytes,
    );
  }

  constructor(dir: string, notes: MessageNotes | undefined, nowMs: () => number, maxBytes: number) {
    this.#dir = dir;
    this.#notes = notes;
    this.nowMs = nowMs;
    this.#maxBytes = maxBytes;
  }

  /** Returns at least the traffic since `fromMs`. Later calls omit the messages that had arrived or vanished before `fromMs`. */
  read(fromMs: number): FollowedTraffic {
    const atMs = this.nowMs();
    const files = findJournals(this.#dir);
    const ids = [...files.keys()].filter(isNodeName);
    const bytesPerJournal = this.#maxBytes / Math.max(1, ids.length);
    for (const id of ids) {
      const added = this.#readBatches<NodeJournalRecord>(id, files.get(id)!, bytesPerJournal);
      this.#journals.set(id, [...(this.#journals.get(id) ?? []), ...added]);
    }
    const losses = this.#readBatches<LossRecord>(
      proxyJournals.losses,
      files.get(proxyJournals.losses) ?? [],
      bytesPerJournal,
    );
    this.#losses = [...this.#losses, ...losses.flatMap((batch) => batch.read())];

    const wholeFromMs = this.#wholeFromUs / 1000;
    const { messages: all, answers } = listTraffic(this.#journals, this.#losses, this.#notes);
    // The arrival of an older message may be among the skipped records.
    const messages = all.filter(({ sentMs }) => sentMs >= wholeFromMs);
    const fullLinks = this.#fullLinks;
    this.#forgetBefore(fromMs, messages);
    return { messages, answers, atMs, wholeFromMs, fullLinks };
  }

  #readBatches<R>(name: string, files: readonly JournalFile[], maxBytes: number): readonly Batch<R>[] {
    const tail = this.#tails.getOrInsertComputed(name, () => new JournalTail());
    const { lines, hasSkipped } = tail.read(files, maxBytes);
    const batches = lines.flatMap((line) => parseBatch<R>(line) ?? []);
    if (hasSkipped)
      this.#wholeFromUs = Math.max(this.#wholeFromUs, batches[0]?.fromUs ?? this.nowMs() * 1000);
    return batches.map((batch) => withRecords(batch, batch.read()));
  }

  /** Drops the records from before `fromMs`, except those of each link's first `maxWaiting` writes that were still under way. */
  #forgetBefore(fromMs: number, messages: readonly PassingMessage[]): void {
    const waiting = messages.filter(
      (message) => isFollowed(message) && message.sentMs < fromMs && findEndMs(message) >= fromMs,
    );
    const fullLinks = new Set<string>();
    const waitingSentUs = new Set<number>();
    for (const [link, queue] of Map.groupBy(waiting, ({ from, to }) => `${from} ${to}`)) {
      if (queue.length > maxWaiting || this.#fullLinks.has(link)) fullLinks.add(link);
      for (const { sentMs } of queue.slice(0, maxWaiting)) waitingSentUs.add(Math.round(sentMs * 1000));
    }
    this.#fullLinks = fullLinks;

    const fromUs = fromMs * 1000;
    const isKept = (us: number): boolean => us >= fromUs || waitingSentUs.has(us);
    const thin = (batch: Batch<NodeJournalRecord>): readonly Batch<NodeJournalRecord>[] => {
      const records = batch.read().filter(([, timeUs]) => isKept(timeUs));
      return records.length > 0 || batch.toUs >= fromUs ? [withRecords(batch, records)] : [];
    };
    this.#journals = new Map([...this.#journals].map(([id, batches]) => [id, batches.flatMap(thin)]));
    this.#losses = this.#losses.filter(([, sentUs]) => isKept(sentUs));
  }
}

function withRecords<R>(batch: Batch<R>, records: readonly R[]): Batch<R> {
  return { kind: batch.kind, fromUs: batch.fromUs, toUs: batch.toUs, read: () => records };
}

/** The place up to which the files of one journal have been read. */
class JournalTail {
  #number = 0;
  #offset = 0;

  /** The whole lines that were added, or the newest `maxBytes` of them. It reads the newest file first. */
  read(
    files: readonly JournalFile[],
    maxBytes: number,
  ): { readonly lines: readonly Buffer[]; readonly hasSkipped: boolean } {
    const number = this.#number;
    const offset = this.#offset;
    const parts: (readonly Buffer[])[] = [];
    let bytesLeft = Math.floor(maxBytes);
    for (const file of files.filter((each) => each.number >= number).toReversed()) {
      const from = file.number === number ? offset : 0;
      const { bytes, start } = tryOr(() => readFileEnd(file.path, from, bytesLeft), {
        bytes: Buffer.alloc(0),
        start: from,
      });
      const end = bytes.lastIndexOf('\n') + 1;
      if (file === files.at(-1)) [this.#number, this.#offset] = [file.number, start + end];

      // A read that has skipped bytes may begin in the middle of a line.
      const hasSkipped = start > from;
      parts.unshift(splitLines(bytes.subarray(0, end)).slice(hasSkipped ? 1 : 0));
      bytesLeft -= bytes.length;
      if (hasSkipped) return { lines: parts.flat(), hasSkipped };
    }
    return { lines: parts.flat(), hasSkipped: false };
  }
}
