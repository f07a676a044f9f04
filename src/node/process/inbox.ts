/**
 * Holds the messages from other nodes until the replica takes them, in one queue for each shard, peer and *lane* (one of
 * the three connections to a peer: `ctl`, `log` or `bulk`). The peers of a lane are served round-robin.
 *
 * An *incarnation* is one run of a peer's process. If n2 restarts and connects again while messages of its earlier run
 * still wait here, those are dropped.
 */
import { lanes, type Lane } from '../../replication/messages/message-class.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Clock } from '../../replication/turn.ts';
import type { Counters } from './counters.ts';
import { compareIncarnations, type Incarnation } from './hello.ts';
import { MessageQueue, type Queued } from './message-queue.ts';
import type { Source, TakenInput } from './source.ts';

/** A connection is not read while one of its queues is at one of these limits. So one slow shard delays the others. */
const limits = { messages: 1024, bytes: 1024 * 1024 };

export interface Received extends Queued, Incarnation {}

interface PeerQueue {
  readonly from: NodeId;
  readonly queue: MessageQueue<Received>;
  /** Reads the connection again. It is set while the queue is at its limit. */
  resume: (() => void) | null;
}

export class Inbox {
  /** The lanes of each shard. */
  readonly #lanes: readonly Readonly<Record<Lane, LaneInbox>>[];
  readonly #newest = new Map<NodeId, Incarnation>();

  constructor(counters: Counters, shards: number) {
    const isStale = (from: NodeId, item: Incarnation): boolean => this.isStale(from, item);
    const lanesOfShard = (): Record<Lane, LaneInbox> =>
      Object.fromEntries(lanes.map((lane) => [lane, new LaneInbox(counters, isStale)])) as Record<
        Lane,
        LaneInbox
      >;
    this.#lanes = Array.from({ length: shards }, lanesOfShard);
  }

  get shards(): number {
    return this.#lanes.length;
  }

  lane(lane: Lane, shard: number): Source {
    return this.#lanes[shard]![lane];
  }

  /** Whether `from` has connected with a later incarnation than this one. */
  isStale(from: NodeId, incarnation: Incarnation): boolean {
    const newest = this.#newest.get(from);
    return newest !== undefined && compareIncarnations(incarnation, newest) < 0;
  }

  /** Makes all earlier incarnations of `from` stale. */
  recordIncarnation(from: NodeId, incarnation: Incarnation): void {
    if (!this.isStale(from, incarnation))
      this.#newest.set(from, { disk: incarnation.disk, boot: incarnation.boot });
  }

  /** When it returns false, do not read the connection until the inbox calls `resume`. */
  push(from: NodeId, lane: Lane, item: Received, resume: () => void): boolean {
    return this.#lanes[item.shard]![lane].push(from, item, resume);
  }
}

class LaneInbox implements Source {
  readonly #counters: Counters;
  readonly #isStale: (from: NodeId, item: Incarnation) => boolean;
  readonly #peers: PeerQueue[] = [];
  #nextPeer = 0;

  constructor(counters: Counters, isStale: (from: NodeId, item: Incarnation) => boolean) {
    this.#counters = counters;
    this.#isStale = isStale;
  }

  get waiting(): number {
    return this.#peers.reduce((sum, { queue }) => sum + queue.size, 0);
  }

  push(from: NodeId, item: Received, resume: () => void): boolean {
    let peer = this.#peers.find((waiting) => waiting.from === from);
    if (peer === undefined) {
      peer = { from, queue: new MessageQueue<Received>(), resume: null };
      this.#peers.push(peer);
    }
    peer.queue.push(item);
    if (peer.queue.size < limits.messages && peer.queue.bytes < limits.bytes) return true;
    peer.resume = resume;
    return false;
  }

  take({ now, wall }: Clock): TakenInput | null {
    for (let tried = 0; tried < this.#peers.length; tried += 1) {
      const peer = this.#peers[this.#nextPeer % this.#peers.length]!;
      this.#nextPeer += 1;
      const item = this.#shiftCurrent(peer);
      if (item === undefined) continue;
      const { message, disk, boot, bytes } = item;
      return { input: { type: 'message', from: peer.from, disk, boot, message, now, wall }, bytes };
    }
    return null;
  }

  #shiftCurrent(peer: PeerQueue): Received | undefined {
    let item = peer.queue.shift();
    while (item !== undefined && this.#isStale(peer.from, item)) {
      this.#counters.count('stale-message');
      item = peer.queue.shift();
    }

    // Reading resumes below half of the limits.
    if (peer.queue.size * 2 < limits.messages && peer.queue.bytes * 2 < limits.bytes) {
      const { resume } = peer;
      peer.resume = null;
      resume?.();
    }
    return item;
  }
}
