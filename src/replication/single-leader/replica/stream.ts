/**
 * Sends a leader's log to one follower, with flow control: at most 1 MiB or 1024 entries are unacknowledged (the *window*).
 *
 * Example: a follower subscribes at entry 0 of a log with 5,000 small entries. It gets the first 1,024. When it
 * acknowledges entry 300, it gets 300 more. The rest waits in the log on disk, and takes no memory.
 */
import type { Hash48 } from '../../../lib/hash.ts';
import { entryBytes, type Entry } from '../../log/entry.ts';
import type { DiskId, NodeId } from '../../node-id.ts';
import { zeroPosition, type Position } from '../../log/position.ts';
import type { FollowerStatus } from '../status.ts';
import type { Core } from './core.ts';
import type { Ack, StreamId, Subscribe } from '../message.ts';

const windowBytes = 1024 * 1024;
const windowEntries = 1024;
/** One read of the log. Entries that do not fit into the window are read again, so it is far smaller than that. */
const readBytes = 128 * 1024;
const probeMs = 500;

export class Stream {
  /** The follower. */
  readonly id: NodeId;
  readonly disk: DiskId;
  /** The id that the follower gave its subscription. The three positions below are from its acks. */
  readonly stream: StreamId;
  received: Position;
  durable: Position;
  applied: Position;
  readonly #core: Core;
  #sent: Position;
  #sentChain: Hash48;
  readonly #unacked: { readonly index: number; readonly bytes: number }[] = [];
  #unackedBytes = 0;
  /** When the follower last made progress, or had nothing to acknowledge. */
  #progressAt: number;

  constructor(core: Core, id: NodeId, disk: DiskId, subscribe: Subscribe) {
    this.#core = core;
    this.id = id;
    this.disk = disk;
    this.stream = subscribe.stream;
    this.received = subscribe.last;
    this.durable = subscribe.last;
    this.applied = zeroPosition;
    this.#sent = subscribe.last;
    this.#sentChain = subscribe.chain;
    this.#progressAt = core.now;
  }

  /** Tells the follower that its stream is accepted, with the first entries or with an empty append. */
  open(): void {
    if (!this.pump([])) this.#sendAppend([]);
  }

  /**
   * Sends as many entries as the window allows, and returns whether it sent any. `fresh` are the entries that have just
   * become durable, which need not be read back from the log.
   */
  pump(fresh: readonly Entry[]): boolean {
    let sent = false;
    while (this.#sent.index < this.#core.durable.index) {
      const entries = this.#limitToWindow(this.#readNext(fresh));
      if (entries.length === 0) break;
      this.#sendAppend(entries);
      sent = true;
    }
    return sent;
  }

  /** True if the acknowledgement shows progress. */
  onAck(ack: Ack): boolean {
    const progress = ack.durable.index > this.durable.index || ack.applied.index > this.applied.index;
    if (ack.received.index > this.received.index) this.received = ack.received;
    if (ack.durable.index > this.durable.index) this.durable = ack.durable;
    if (ack.applied.index > this.applied.index) this.applied = ack.applied;
    while (this.#unacked.length > 0 && this.#unacked[0]!.index <= this.received.index) {
      this.#unackedBytes -= this.#unacked.shift()!.bytes;
    }
    if (progress) this.#progressAt = this.#core.now;
    return progress;
  }

  /** Sends an empty append if the follower has owed an ack for too long. If entries were lost, that shows it the gap. */
  probe(rttMs: number): void {
    if (this.#unacked.length === 0) {
      this.#progressAt = this.#core.now;
      return;
    }
    if (this.#core.now - this.#progressAt < Math.max(probeMs, 4 * rttMs)) return;
    this.#progressAt = this.#core.now;
    this.#sendAppend([]);
  }

  status(): FollowerStatus {
    const { id, disk, received, durable, applied } = this;
    return {
      id,
      disk,
      received,
      durable,
      applied,
      unackedBytes: this.#unackedBytes,
      unackedEntries: this.#unacked.length,
    };
  }

  /** Returns `fresh` itself if it can, and not a copy, so that the list is encoded once for all followers. */
  #readNext(fresh: readonly Entry[]): readonly Entry[] {
    const offset = this.#sent.index + 1 - (fresh[0]?.at.index ?? Number.POSITIVE_INFINITY);
    if (offset >= 0) return offset === 0 ? fresh : fresh.slice(offset);
    if (this.#unacked.length >= windowEntries) return [];
    return this.#core.store.log.read(this.#sent, Math.min(readBytes, windowBytes - this.#unackedBytes));
  }

  /**
   * The first entries that still fit into the window. An entry that is larger than the window is sent when nothing
   * else is in flight.
   */
  #limitToWindow(entries: readonly Entry[]): readonly Entry[] {
    let bytes = this.#unackedBytes;
    let count = 0;
    for (const entry of entries) {
      const inFlight = this.#unacked.length + count;
      if (inFlight > 0 && (inFlight >= windowEntries || bytes + entryBytes(entry) > windowBytes)) break;
      bytes += entryBytes(entry);
      count += 1;
    }
    return count === entries.length ? entries : entries.slice(0, count);
  }

  #sendAppend(entries: readonly Entry[]): void {
    const { promised, committed } = this.#core;
    const previous = this.#sent;
    const previousChain = this.#sentChain;
    if (this.#unacked.length === 0) this.#progressAt = this.#core.now;
    for (const entry of entries) {
      this.#unacked.push({ index: entry.at.index, bytes: entryBytes(entry) });
      this.#unackedBytes += entryBytes(entry);
      this.#sent = entry.at;
      this.#sentChain = entry.chain;
    }
    this.#core.send(this.id, {
      class: 'append',
      epoch: promised,
      stream: this.stream,
      previous,
      previousChain,
      entries,
      committed,
    });
  }
}
