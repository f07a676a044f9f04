import { messageClasses, type Lane, type MessageClass } from '../../../replication/messages/message-class.ts';
import type { MessageNotes } from '../../../replication/messages/message-notes.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Message } from '../../../replication/protocol.ts';
import { TokenBucket } from '../../../lib/token-bucket.ts';
import { isWrite, type Outcome, type Request } from '../../../replication/requests/request.ts';
import { BatchJournal } from './batch-journal.ts';
import type { RecordingTarget } from './journal.ts';
import type { NodeJournalRecord } from './records.ts';

const afterDataUs = 100_000;
/** Each write wakes a process. So that many idle nodes cost little, the records of their heartbeats wait longer. */
const calmWaitMsPerNode = 10;
/** The answers to a fast load are too many to draw, so only some are recorded. */
const answersPerS = 100;
const answersInRow = 200;

/** Records the messages that one node sends and receives, and the times of its answers to clients. */
export class MessageRecorder {
  readonly #journal: BatchJournal<NodeJournalRecord>;
  readonly #self: NodeId;
  readonly #notes: MessageNotes | undefined;
  readonly #answers: TokenBucket;
  #lastSentUs = 0;
  #lastDataUs = -Infinity;

  constructor(target: RecordingTarget, self: NodeId, notes: MessageNotes | undefined, nodes = 1) {
    this.#journal = new BatchJournal(target, self, nodes * calmWaitMsPerNode);
    this.#answers = new TokenBucket(answersPerS, answersInRow, this.#journal.nowUs() / 1000);
    this.#self = self;
    this.#notes = notes;
  }

  /** Returns the time of sending, which no other message of this node has. */
  noteSent(to: NodeId, lane: Lane, message: Message, shard: number): number {
    const sentUs = (this.#lastSentUs = Math.max(this.#lastSentUs + 1, this.#journal.nowUs()));
    const note = this.#notes?.take(message, this.#self) ?? [];
    this.#journal.add(
      ['sent', sentUs, to, message.class, lane, shard, note],
      sentUs,
      this.#isUrgent(message.class, sentUs),
    );
    return sentUs;
  }

  noteArrived(from: NodeId, messageClass: MessageClass, sentUs: number): void {
    const nowUs = this.#journal.nowUs();
    this.#journal.add(['got', sentUs, from, messageClass, nowUs], nowUs, this.#isUrgent(messageClass, nowUs));
  }

  /** A screen reads the own state of nodes again and again, and such a read has no messages to be compared with. */
  noteAnswered({ op, local }: Request, outcome: Outcome): void {
    const key = 'key' in op ? op.key : 'keys' in op ? op.keys[0] : undefined;
    if (key === undefined || op.kind === 'versions' || (local === true && outcome.type === 'ok')) return;
    const nowUs = this.#journal.nowUs();
    if (!this.#answers.take(nowUs / 1000)) return;
    const refusal = outcome.type === 'refused' ? outcome.code : null;
    this.#journal.add(['answered', nowUs, key, isWrite(op) ? 0 : 1, refusal], nowUs, true);
  }

  noteUnsent(why: 'dropped' | 'replaced', sentUs: number): void {
    this.#journal.add([why, sentUs], sentUs, false);
  }

  noteBroken(to: NodeId, lane: Lane, firstUs: number, lastUs: number): void {
    const nowUs = this.#journal.nowUs();
    this.#journal.add(['broken', nowUs, to, lane, firstUs, lastUs], nowUs, false);
  }

  /**
   * Without this, a reader could not tell a node that gets no messages from one that no longer records. It also gives
   * whoever has caused the probe the newest records of operations.
   */
  noteAlive(): void {
    this.#journal.writeSoon();
  }

  close(): void {
    this.#journal.close();
  }

  /**
   * A script may kill a node right after an operation, so the messages of operations are urgent. Acknowledgements also
   * answer heartbeats; they count only soon after data.
   */
  #isUrgent(messageClass: MessageClass, nowUs: number): boolean {
    if (messageClass === 'heartbeat') return false;
    if (messageClass === 'ack' || messageClass === 'have') return nowUs - this.#lastDataUs < afterDataUs;
    if (messageClasses[messageClass].payload) this.#lastDataUs = nowUs;
    return true;
  }
}
