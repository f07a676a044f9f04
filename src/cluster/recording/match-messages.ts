/**
 * Joins the records that the sender, the receiver and the proxy have made of each message between nodes.
 *
 * A message is identified by its sender and its time of sending, which travels in its frame. So `['sent', 1500, 'n2', …]` in
 * the journal of n1 and `['got', 1500, 'n1', 'append', 1720]` in that of n2 are one message, which arrived at 1720 µs.
 */
import type { Batch } from '../../node/process/recording/batch-journal.ts';
import type { LossRecord, NodeJournalRecord } from '../../node/process/recording/records.ts';
import type { Lane, MessageClass } from '../../replication/messages/message-class.ts';
import type { MessageNote } from '../../replication/messages/message-notes.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { findBoundary } from '../../lib/sorted.ts';

/** All records about one message. */
export interface MatchedMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly class: MessageClass;
  readonly sentUs: number;
  readonly lane: Lane | null;
  readonly shard: number;
  /** A few values from its contents. Null if only the receiver has recorded the message. */
  readonly note: MessageNote | null;
  arrivedUs: number | null;
  /** The arrivals of its duplicates. */
  againUs: number[] | null;
  /** `dropped`: by the sender's full queue, or by a fault in the proxy. `replaced`: by a newer one in the queue. */
  end: 'dropped' | 'replaced' | null;
  /** When its connection broke. */
  brokenUs: number | null;
}

/** A record is a list that begins with its kind. */
type Journals = ReadonlyMap<NodeId, readonly Batch<NodeJournalRecord>[]>;
type Arrival = Extract<NodeJournalRecord, readonly ['got', ...unknown[]]>;

/** The result is in the order of sending. */
export function matchMessages(journals: Journals, losses: readonly LossRecord[]): readonly MatchedMessage[] {
  const sent = new Map<NodeId, MatchedMessage[]>();
  const arrivals = new Map<NodeId, Arrival[]>();
  for (const [node, batches] of journals) {
    const outgoing: MatchedMessage[] = [];
    const incoming: Arrival[] = [];
    for (const batch of batches) {
      for (const record of batch.read()) {
        if (record[0] === 'got') incoming.push(record);
        else if (record[0] !== 'answered') addSenderRecord(outgoing, node, record);
      }
    }
    sent.set(node, outgoing);
    arrivals.set(node, incoming);
  }

  for (const [from, sentUs] of losses) {
    const message = findSent(sent.get(from) ?? [], sentUs);
    if (message !== undefined) message.end = 'dropped';
  }

  // A sender may have died before it wrote its record. The arrival alone then makes a message, without text or operations.
  const onlyReceived = new Map<string, MatchedMessage>();
  for (const [to, incoming] of arrivals) {
    for (const [, sentUs, from, messageClass, arrivedUs] of incoming) {
      let message = findSent(sent.get(from) ?? [], sentUs) ?? onlyReceived.get(`${from} ${sentUs}`);
      if (message === undefined) {
        message = createMessage(from, ['sent', sentUs, to, messageClass, null, 0, null]);
        onlyReceived.set(`${from} ${sentUs}`, message);
      }
      if (message.arrivedUs === null) message.arrivedUs = arrivedUs;
      else (message.againUs ??= []).push(arrivedUs);
    }
  }
  return [...onlyReceived.values()].concat(...sent.values()).toSorted((a, b) => a.sentUs - b.sentUs);
}

function addSenderRecord(
  outgoing: MatchedMessage[],
  node: NodeId,
  record: Exclude<NodeJournalRecord, readonly ['got' | 'answered', ...unknown[]]>,
): void {
  const [, timeUs] = record;
  if (record[0] === 'sent') outgoing.push(createMessage(node, record));
  else if (record[0] === 'broken') {
    // The record names the span of messages that the broken connection had taken.
    const [, , to, lane, firstUs, lastUs] = record;
    for (let i = findFirstFrom(outgoing, firstUs); (outgoing[i]?.sentUs ?? Infinity) <= lastUs; i += 1)
      if (outgoing[i]!.to === to && outgoing[i]!.lane === lane) outgoing[i]!.brokenUs = timeUs;
  } else {
    const message = findSent(outgoing, timeUs);
    if (message !== undefined) message.end = record[0];
  }
}

function createMessage(
  from: NodeId,
  [, sentUs, to, messageClass, lane, shard, note]: readonly [
    'sent',
    number,
    NodeId,
    MessageClass,
    Lane | null,
    number,
    MessageNote | null,
  ],
): MatchedMessage {
  return {
    from,
    to,
    class: messageClass,
    sentUs,
    lane,
    shard,
    note,
    arrivedUs: null,
    againUs: null,
    end: null,
    brokenUs: null,
  };
}

function findFirstFrom(outgoing: readonly MatchedMessage[], us: number): number {
  return findBoundary(outgoing, ({ sentUs }) => sentUs < us);
}

function findSent(outgoing: readonly MatchedMessage[], sentUs: number): MatchedMessage | undefined {
  const message = outgoing[findFirstFrom(outgoing, sentUs)];
  return message?.sentUs === sentUs ? message : undefined;
}
