/**
 * Records the messages that one node sends and receives, and the times of its replies to clients, for the diagrams of
 * reports. When n1 sends an append to n2, n1 records `sent` and n2 records `got`. Both records have the time of sending,
 * which travels in the frame, so a reader can join them.
 */
import { messageClasses, type Lane, type MessageClass } from '../../../replication/messages/message-class.ts';
import type { MessageNotes } from '../../../replication/messages/message-notes.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Message } from '../../../replication/protocol.ts';
import { TokenBucket } from '../../../lib/token-bucket.ts';
import { isWrite, type Outcome, type Request } from '../../../replication/requests/request.ts';
import { BatchJournal } from './batch-journal.ts';
import type { RecordingTarget } from './journal.ts';
import type { NodeJournalRecord } from './records.ts';

/** An ack counts as the reply to data if it comes within this time after them. */
const afterDataUs = 100_000;
/** Each write wakes a process. So that many idle nodes cost little, the records of their heartbeats wait longer. */
const routineWaitMsPerNode = 10;
/** The replies to a fast load are too many to draw, so only some are recorded. */
const repliesPerS = 100;
const repliesInRow = 200;

export class MessageRecorder {
  readonly #journal: BatchJournal<NodeJournalRecord>;
  readonly #self: NodeId;
  readonly #notes: MessageNotes | undefined;
  readonly #replyBudget: TokenBucket;
  #lastSentUs = 0;
  #lastDataUs = -Infinity;

  constructor(target: RecordingTarget, self: NodeId, notes: MessageNotes | undefined, nodes = 1) {
    this.#journal = new BatchJournal(target, self, nodes * routineWaitMsPerNode);
    this.#replyBudget = new TokenBucket(repliesPerS, repliesInRow, this.#journal.nowUs() / 1000);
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

  /** Reads of a node's local state are left out: screens poll them all the time, and they cause no messages. */
  noteAnswered({ op, local }: Request, outcome: Outcome): void {
    const key = 'key' in op ? op.key : 'keys' in op ? op.keys[0] : undefined;
    if (key === undefined || op.kind === 'versions' || (local === true && outcome.type === 'ok')) return;
    const nowUs = this.#journal.nowUs();
    if (!this.#replyBudget.take(nowUs / 1000)) return;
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
   * Called when the supervisor probes the node. It writes a batch, so that a reader can tell an idle node from one that has
   * stopped recording. The command that caused the probe also finds the newest urgent records.
   */
  noteAlive(): void {
    this.#journal.writeSoon();
  }

  close(): void {
    this.#journal.close();
  }

  /**
   * Urgent records are written at once, because a script may kill a node right after an operation. Acknowledgements also
   * follow heartbeats, so they are urgent only soon after data.
   */
  #isUrgent(messageClass: MessageClass, nowUs: number): boolean {
    if (messageClass === 'heartbeat') return false;
    if (messageClass === 'ack' || messageClass === 'have') return nowUs - this.#lastDataUs < afterDataUs;
    if (messageClasses[messageClass].payload) this.#lastDataUs = nowUs;
    return true;
  }
}
