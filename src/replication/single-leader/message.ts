/**
 * The messages of single-leader replication. A leader sends heartbeats. A follower subscribes, gets appends (or a reject,
 * or the parts of a snapshot), and acks them. A follower that misses its leader polls the others, and then asks for their votes.
 */
import type { Hash48 } from '../../lib/hash.ts';
import type { Entry } from '../log/entry.ts';
import type { Epoch, EpochStart, Position } from '../log/position.ts';
import type { SnapshotChunk, SnapshotHeader } from '../store/snapshots.ts';
import type { FailoverSettings } from './failover-options.ts';

/**
 * Identifies one subscription of a follower to a leader. The follower chooses the ids, and those of one disk ascend.
 * Entries and acknowledgements count only for the stream that they name.
 */
export type StreamId = number;

export interface Heartbeat {
  readonly class: 'heartbeat';
  readonly epoch: Epoch;
  /** The stream on which the leader serves this follower; null tells the follower to subscribe. */
  readonly stream: StreamId | null;
  readonly last: Position;
  readonly committed: Position;
  /** The follower may trim its log up to this index. */
  readonly trimLimit: number;
  /** Ascending within a boot of the sender. A heartbeat with an old number does not show that the leader is alive. */
  readonly seq: number;
  /** The leader's monotonic clock. The follower sends it back, for the round trip and the lease. */
  readonly sentAt: number;
  /** Whether fencing is on in the sender's log. */
  readonly fences: boolean;
}

/** Names a heartbeat that a follower has heard. */
export interface Echo extends Pick<Heartbeat, 'seq' | 'sentAt'> {
  /** The leader's boot, because its clock and its numbers begin again with each one. */
  readonly boot: number;
  /** The follower votes for no other node for this long. It may not have the leader's newest settings. */
  readonly timeoutMs: number;
}

export interface Ack {
  readonly class: 'ack';
  readonly epoch: Epoch;
  readonly stream: StreamId | null;
  readonly received: Position;
  readonly durable: Position;
  readonly applied: Position;
  /** The newest heartbeat. Every acknowledgement repeats it, because a queue keeps only the latest one. */
  readonly echo: Echo;
  /** True if a heartbeat caused this acknowledgement, so that it shows the round trip. */
  readonly answersHeartbeat: boolean;
}

export interface Subscribe {
  readonly class: 'subscribe';
  readonly epoch: Epoch;
  readonly stream: StreamId;
  readonly epochs: readonly EpochStart[];
  readonly last: Position;
  readonly chain: Hash48;
  /** The follower cannot undo the entries up to this index. */
  readonly baseIndex: number;
  /** Only with a wal log, whose entries fit no other size. */
  readonly pageSize?: number;
}

/** Part of each reject that can make the subscriber discard writes. `rejoin` says what it does with them. */
interface RejoinTerms {
  /** The leader's current setting. The subscriber's own log, and any earlier message, may have an older value. */
  readonly rejoin: FailoverSettings['rejoin'];
}

export type Reject = {
  readonly class: 'reject';
  /** The highest epoch that the sender has accepted, as Raft's current term. */
  readonly epoch: Epoch;
  readonly stream: StreamId | null;
} &
  /** The sender takes nothing from a leader below `voted`. */
  (
    | { readonly reason: 'stale-epoch'; readonly voted: Epoch }
    /** The subscriber's log differs from the leader's after `fork`, so the subscriber must rewind to there. */
    | ({ readonly reason: 'fork'; readonly fork: Position } & RejoinTerms)
    /** The subscriber must copy this snapshot first, and then subscribe again. */
    | ({ readonly reason: 'needs-snapshot'; readonly offer: SnapshotOffer } & RejoinTerms)
    /** The leader has trimmed entries that the subscriber needs, and `rejoin=refuse` forbids a snapshot. */
    | { readonly reason: 'log-gone' }
    /** The subscriber cannot use the pages of this log, so it halts. */
    | { readonly reason: 'page-size'; readonly pageSize: number }
    /** The logs have different chain hashes at the same position. Nothing can reconcile them, so the follower stops. */
    | { readonly reason: 'diverged'; readonly at: Position }
  );

export interface Append {
  readonly class: 'append';
  readonly epoch: Epoch;
  readonly stream: StreamId;
  readonly previous: Position;
  readonly previousChain: Hash48;
  /** Empty if it only accepts a subscription, or probes a silent follower. */
  readonly entries: readonly Entry[];
  readonly committed: Position;
}

export interface SnapshotOffer {
  /** Ascending over the life of the leader's disk. */
  readonly id: number;
  readonly header: SnapshotHeader;
}

export interface SnapshotPart {
  readonly class: 'snapshot';
  readonly epoch: Epoch;
  readonly id: number;
  /** How often the leader has gone back to send chunks again. */
  readonly round: number;
  /** The number of chunks before this message. */
  readonly seq: number;
  /** Null for a probe. */
  readonly chunk: SnapshotChunk | null;
}

export interface SnapshotAck {
  readonly class: 'snapshot-ack';
  readonly epoch: Epoch;
  readonly id: number;
  /** The number of chunks that the follower has. */
  readonly next: number;
  /** The newest round in which a later message arrived without the next chunk; null if there was none. */
  readonly gapInRound: number | null;
}

/** A follower that hears no leader asks how far the others are, and whether they would vote for it (a pre-vote). */
export interface Poll {
  readonly class: 'poll';
  readonly round: number;
  readonly last: Position;
}

export interface Polled {
  readonly class: 'polled';
  readonly round: number;
  readonly wouldVote: boolean;
  /** Whether the sender could stand for election itself. */
  readonly mayStand: boolean;
  readonly leads: boolean;
  readonly last: Position;
  readonly voted: Epoch;
}

export interface AskVote {
  readonly class: 'ask-vote';
  /** The epoch that the candidate will lead if it wins. No node follows it before that. */
  readonly ballot: Epoch;
  readonly last: Position;
  /** An operator has named the candidate, so a node votes even if it still hears a leader. */
  readonly ordered: boolean;
}

/** A node that does not vote for the candidate sends nothing. */
export interface Vote {
  readonly class: 'vote';
  readonly ballot: Epoch;
}

/** The messages between the leader of an epoch and its followers. */
export type EpochMessage = Heartbeat | Ack | Subscribe | Reject | Append | SnapshotPart | SnapshotAck;

export type SingleLeaderMessage = EpochMessage | Poll | Polled | AskVote | Vote;
