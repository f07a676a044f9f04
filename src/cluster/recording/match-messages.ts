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
  /** Null if only the receiver has recorded the message. */
  readonly note: MessageNote | null;
  arrivedUs: number | null;
  /** The arrivals of its duplicates. */
  againUs: number[] | null;
  /** `dropped`: by the sender's full queue, or by a fault in the proxy. */
  end: 'dropped' | 'replaced' | null;
  /** When its connection broke. */
  brokenUs: number | null;
}

type Journals = ReadonlyMap<NodeId, readonly Batch<NodeJournalRecord>[]>;
type Arrival = Extract<NodeJournalRecord, readonly ['got', ...unknown[]]>;

/** Joins the records of senders, receivers and the proxy. The result is in the order of sending. */
export function matchMessages(journals: Journals, losses: readonly LossRecord[]): readonly MatchedMessage[] {
  const sent = new Map<NodeId, MatchedMessage[]>();
  const arrivals = new Map<NodeId, Arrival[]>();
  for (const [node, batches] of journals) {
    const [own, got]: [MatchedMessage[], Arrival[]] = [[], []];
    for (const batch of batches) {
      for (const record of batch.read()) {
        if (record[0] === 'got') got.push(record);
        else if (record[0] !== 'answered') addOwnRecord(own, node, record);
      }
    }
    sent.set(node, own);
    arrivals.set(node, got);
  }
  for (const [from, sentUs] of losses) {
    const message = findSent(sent.get(from) ?? [], sentUs);
    if (message !== undefined) message.end = 'dropped';
  }
  const unsent = new Map<string, MatchedMessage>();
  for (const [to, got] of arrivals) {
    for (const [, sentUs, from, messageClass, arrivedUs] of got) {
      let message = findSent(sent.get(from) ?? [], sentUs) ?? unsent.get(`${from} ${sentUs}`);
      if (message === undefined) {
        message = createMessage(from, ['sent', sentUs, to, messageClass, null, 0, null]);
        unsent.set(`${from} ${sentUs}`, message);
      }
      if (message.arrivedUs === null) message.arrivedUs = arrivedUs;
      else (message.againUs ??= []).push(arrivedUs);
    }
  }
  return [...unsent.values()].concat(...sent.values()).toSorted((a, b) => a.sentUs - b.sentUs);
}

function addOwnRecord(
  own: MatchedMessage[],
  node: NodeId,
  record: Exclude<NodeJournalRecord, readonly ['got' | 'answered', ...unknown[]]>,
): void {
  if (record[0] === 'sent') own.push(createMessage(node, record));
  else if (record[0] === 'broken') {
    const [, atUs, to, lane, firstUs, lastUs] = record;
    for (let i = findFirstFrom(own, firstUs); (own[i]?.sentUs ?? Infinity) <= lastUs; i += 1)
      if (own[i]!.to === to && own[i]!.lane === lane) own[i]!.brokenUs = atUs;
  } else {
    const message = findSent(own, record[1]);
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

function findFirstFrom(own: readonly MatchedMessage[], us: number): number {
  return findBoundary(own, ({ sentUs }) => sentUs < us);
}

function findSent(own: readonly MatchedMessage[], sentUs: number): MatchedMessage | undefined {
  const message = own[findFirstFrom(own, sentUs)];
  return message?.sentUs === sentUs ? message : undefined;
}
