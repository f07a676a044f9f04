/**
 * What a leader knows about the other members: which of them answer its heartbeats, and how much of the log each has. A
 * follower *echoes* the newest heartbeat in each ack, and gets the log on a *stream*, which it opens by subscribing.
 */
import type { DiskId, NodeId } from '../../node-id.ts';
import { formatEpoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import { majorityOf } from '../../quorum.ts';
import type { Core } from './core.ts';
import type { Ack, Echo } from '../message.ts';
import type { AckLevel } from '../settings.ts';
import type { SnapshotSender } from './snapshot-sender.ts';
import type { Stream } from './stream.ts';

/** The facts that a leader knows about another member, whether or not that member has a stream. */
export interface Peer {
  readonly id: NodeId;
  /** The disk of its newest message in this epoch; null before the first one. */
  disk: DiskId | null;
  /** The newest heartbeat that this disk has answered. */
  echo: Echo | null;
  /** When the first heartbeat since its last answer was sent; null if none was. */
  unansweredSinceMs: number | null;
  stream: Stream | null;
  /** The snapshot that it copies. It has no stream meanwhile. */
  copy: SnapshotSender | null;
  heardAtMs: number;
  suspected: boolean;
  rttMs: number;
}

/** Releases the snapshot that the peer copies. `why` is null if the copy has succeeded. */
export function endCopy(peer: Peer, why: string | null): void {
  peer.copy?.release(why);
  peer.copy = null;
}

export class Peers {
  /** The number of the last heartbeat. */
  heartbeatSeq = 0;
  readonly #core: Core;
  readonly #peers = new Map<NodeId, Peer>();

  constructor(core: Core) {
    this.#core = core;
    this.matchMembers();
  }

  /** Called when the members have changed. */
  matchMembers(): void {
    const { peers, now } = this.#core;
    for (const [id, peer] of this.#peers) {
      if (peers.includes(id)) continue;
      endCopy(peer, 'the node was removed');
      this.#peers.delete(id);
    }
    const unheard = {
      disk: null,
      echo: null,
      unansweredSinceMs: null,
      stream: null,
      copy: null,
      suspected: false,
      rttMs: 0,
    };
    for (const id of peers) if (!this.#peers.has(id)) this.#peers.set(id, { ...unheard, id, heardAtMs: now });
  }

  sendHeartbeats(trimLimit: number): void {
    const { now, promised: epoch, durable: last, committed, settings } = this.#core;
    // Numbers follow the clock in microseconds, so they also ascend when the replica is created again within a boot.
    const seq = Math.max(this.heartbeatSeq + 1, Math.floor(now * 1000));
    this.heartbeatSeq = seq;
    const fences = settings.fencing === 'on';
    for (const peer of this.#peers.values()) {
      const stream = peer.stream?.stream ?? null;
      this.#core.send(peer.id, {
        class: 'heartbeat',
        epoch,
        stream,
        last,
        committed,
        trimLimit,
        seq,
        sentAt: now,
        fences,
      });
      peer.unansweredSinceMs ??= now;
    }
  }

  /** True if the acknowledgement names a heartbeat of this process that the peer had not answered before. */
  noteEcho(peer: Peer, { echo, answersHeartbeat }: Ack): boolean {
    if (echo.boot !== this.#core.boot || echo.seq <= (peer.echo?.seq ?? 0)) return false;
    if (answersHeartbeat) peer.rttMs = this.#core.now - echo.sentAt;
    peer.echo = echo;
    peer.unansweredSinceMs = null;
    return true;
  }

  /**
   * The highest value that a majority reaches. The leader reaches any value, and a disk without a vote reaches none. With
   * five nodes, and followers at the indexes 9, 7, 4 and 2, it is 7: the leader and two followers have that much.
   */
  reachedByMajority(valueOf: (peer: Peer) => number): number {
    const values = [Number.POSITIVE_INFINITY];
    for (const peer of this.#peers.values())
      if (peer.disk !== null && this.#core.counts(peer.disk)) values.push(valueOf(peer));
    const majority = majorityOf(this.#core.fullMembers.length);
    return values.toSorted((a, b) => b - a)[majority - 1] ?? Number.NEGATIVE_INFINITY;
  }

  all(): Iterable<Peer> {
    return this.#peers.values();
  }

  streams(): readonly Stream[] {
    return [...this.#peers.values()].flatMap(({ stream }) => (stream === null ? [] : [stream]));
  }

  /** Called for every message of this epoch, because it shows that the member is alive. */
  markAlive({ from: id, disk }: MessageInput): Peer {
    const peer = this.#peers.get(id)!;
    if (peer.disk !== disk) peer.echo = null;
    peer.disk = disk;
    peer.heardAtMs = this.#core.now;
    if (peer.suspected) {
      peer.suspected = false;
      this.#core.trace('unsuspected', { node: id });
    }
    return peer;
  }

  suspectIfSilent(peer: Peer): void {
    if (peer.suspected || this.#core.now - peer.heardAtMs <= this.#core.settings.electionTimeoutMs) return;
    peer.suspected = true;
    this.#core.trace('suspected', { node: peer.id, epoch: formatEpoch(this.#core.promised) });
  }

  suspects(): readonly NodeId[] {
    return [...this.#peers.values()].filter((peer) => peer.suspected).map((peer) => peer.id);
  }

  /** For each follower whose disk counts, the highest index that it is known to have at a level. */
  held(level: AckLevel): ReadonlyMap<NodeId, number> {
    const counted = this.streams().filter(({ disk }) => this.#core.counts(disk));
    return new Map(counted.map((stream) => [stream.id, stream[level].index]));
  }

  /** The number of replicas that have the entry at `index` at a level, including the leader. */
  copiesOf(index: number, level: AckLevel): number {
    let copies = 1;
    for (const { stream } of this.#peers.values())
      if (stream !== null && stream[level].index >= index) copies += 1;
    return copies;
  }

  /**
   * The follower that replaces `lost` as the synchronous one: of those that are not suspected, the one that durably has the
   * most entries.
   */
  findReplacement(lost: NodeId | null): NodeId | null {
    let replacement: Stream | null = null;
    const isOnlySlow =
      lost === this.#core.self || (lost !== null && this.#peers.get(lost)?.suspected === false);
    for (const { stream, suspected, rttMs } of this.#peers.values()) {
      // While `lost` still answers, a follower that is too slow as well is no help: it would be replaced in its turn, and
      // no write would ever be acknowledged.
      if (isOnlySlow && rttMs >= this.#core.settings.syncTimeoutMs) continue;
      if (stream === null || suspected || stream.id === lost || !this.#core.counts(stream.disk)) continue;
      if (replacement === null || stream.durable.index > replacement.durable.index) replacement = stream;
    }
    return replacement?.id ?? null;
  }
}
