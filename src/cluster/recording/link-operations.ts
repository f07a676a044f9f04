/**
 * Links each recorded message between nodes to the client operations that it belongs to. For `put x 1`, acknowledged at 1@n1/5:
 *
 *     message                       field of its meaning   belongs to the put, because
 *     n1 → n2  append 1@n1/5        writes                 it carries the write with this position
 *     n2 → n1  ack "has 1@n1/5"     confirms               it is the first to acknowledge this write
 *     n2 → n1  the next such ack    confirms               (it does not: the write is acknowledged already)
 *
 * A quorum read carries no write. Its request names a key (`serves`), and its responses repeat the request's `id`.
 */
import type { CarriedWrite, MessageMeaning, WriteMark } from '../../replication/messages/message-notes.ts';
import type { NewIncarnation } from './cluster-phases.ts';
import type { MatchedMessage } from './match-messages.ts';
import { OperationIndex } from './operation-index.ts';
import type { OperationRef, RecordedHistory } from './recording.ts';

/** A write that has arrived at a node, which has not acknowledged it yet. */
interface UnacknowledgedWrite {
  /** Its index in its sequence of writes, such as the log of one epoch. */
  readonly index: number;
  readonly arrivedUs: number;
  readonly ref: OperationRef;
}

/** These limits keep the work for each acknowledgement small, even if all of them are lost or a node is stuck. */
const maxWritesAfterDroppedAck = 100;
const maxWritesAheadOfAck = 2000;
const noOperations: readonly OperationRef[] = [];

/** It must get the messages in the order of sending. */
export class OperationLinker {
  readonly #index: OperationIndex;
  readonly #operationsByRequestId = new Map<string, readonly OperationRef[]>();
  /** By receiver, sender, shard and sequence, in the order of sending. */
  readonly #unacknowledged = new Map<string, UnacknowledgedWrite[]>();
  readonly #incarnationsAhead: NewIncarnation[];

  constructor(histories: readonly RecordedHistory[], incarnations: readonly NewIncarnation[]) {
    this.#incarnationsAhead = [...incarnations];
    this.#index = new OperationIndex(histories);
  }

  link(message: MatchedMessage, meaning: MessageMeaning): readonly OperationRef[] {
    const { id, writes, confirms, serves, bundled } = meaning;
    // A bundle of messages belongs to the operations of all its parts.
    if (bundled !== undefined) return [...new Set(bundled.flatMap((part) => this.link(message, part)))];
    this.#passResets(message.sentUs);

    // Most messages are heartbeats or responses, and need no search.
    const ofSameRequest = id === undefined ? undefined : this.#operationsByRequestId.get(id);
    const isNewRequest = serves !== undefined && ofSameRequest === undefined;
    if (writes === undefined && confirms === undefined && !isNewRequest) return ofSameRequest ?? noOperations;

    const found = new Set(ofSameRequest);
    if (serves !== undefined) {
      const forwardTo = serves.isForward ? message.to : null;
      const served = this.#index.findServed(serves.key, message.from, message.sentUs / 1000, forwardTo);
      if (served !== null) found.add(served);
    }
    for (const write of writes ?? []) {
      const writer = this.#linkWrite(message, write);
      if (writer !== null) found.add(writer);
    }
    for (const mark of confirms ?? []) for (const writer of this.#linkAck(message, mark)) found.add(writer);

    // Later messages with this id inherit these operations.
    const operations = found.size === 0 ? noOperations : [...found];
    const isFirstWithId = id !== undefined && ofSameRequest === undefined;
    if (isFirstWithId && (isNewRequest || found.size > 0)) this.#operationsByRequestId.set(id, operations);
    return operations;
  }

  /** After a `reset`, epochs and indexes count from 1 again, so no later message may match an earlier write. */
  #passResets(nowUs: number): void {
    while ((this.#incarnationsAhead[0]?.startedMs ?? Infinity) * 1000 <= nowUs) {
      const { resetMs } = this.#incarnationsAhead.shift()!;
      this.#operationsByRequestId.clear();
      this.#unacknowledged.clear();
      this.#index.forgetBefore(resetMs);
    }
  }

  /** Finds the operation that made the write. If the message has arrived, the write then awaits its acknowledgement. */
  #linkWrite(
    { from, to, shard, sentUs, arrivedUs }: MatchedMessage,
    write: CarriedWrite,
  ): OperationRef | null {
    const ref = this.#index.findWrite(write, shard, sentUs / 1000);
    if (ref === null || write.mark === undefined || arrivedUs === null) return ref;

    const [sequence, index] = write.mark;
    const stream = `${to} ${from} ${shard} ${sequence}`;
    this.#unacknowledged.getOrInsert(stream, []).push({ index, arrivedUs, ref });
    return ref;
  }

  /** Finds the operations whose writes this cumulative acknowledgement is the first to cover. */
  #linkAck(ack: MatchedMessage, [sequence, ackedIndex]: WriteMark): readonly OperationRef[] {
    const waiting = this.#unacknowledged.get(`${ack.from} ${ack.to} ${ack.shard} ${sequence}`);
    if (waiting === undefined || waiting.length === 0) return noOperations;

    // Writes that arrive after the acknowledgement has left are at the end. A held link may have very many of them.
    let arrivedCount = 0;
    while ((waiting[arrivedCount]?.arrivedUs ?? Infinity) <= ack.sentUs) arrivedCount += 1;
    const arrived = waiting.slice(0, arrivedCount);

    // The writes of a dropped acknowledgement keep waiting, so the next one belongs to them too.
    const isDropped = ack.arrivedUs === null && ack.end === 'dropped';
    if (!isDropped || arrivedCount > maxWritesAfterDroppedAck) {
      const aheadOfAck = arrived.filter(({ index }) => index > ackedIndex).slice(-maxWritesAheadOfAck);
      waiting.splice(0, arrivedCount, ...aheadOfAck);
    }
    return arrived.filter(({ index }) => index <= ackedIndex).map(({ ref }) => ref);
  }
}
