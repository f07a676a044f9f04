import type { NodeId } from '../../node-id.ts';
import type { EpochView } from '../../log/position-view.ts';

/**
 * The writes that the cluster has lost since its first `up` or its last `reset`. Each log position counts once.
 *
 * A count of 0 is given only if it is certain, and is null otherwise. Both counts are uncertain while `unseen` names a
 * disk, and `acknowledged` also while `perhaps` is above 0.
 */
export interface LostView {
  /** Lost writes whose clients were told `ok`. */
  readonly acknowledged: number | null;
  /** Lost writes whose clients may have been told `ok`. Their leader has ended, or they timed out first. */
  readonly perhaps: number | null;
  /** True if `acknowledged` is exact. Otherwise it is a lower bound. */
  readonly complete: boolean;
  /** Nodes that do not answer, and former disks, if they may have had acknowledged writes that no other log has. */
  readonly unseen: readonly string[];
  /** Disks that no node has any more, as long as they may have had a write that some node lacks. */
  readonly former: readonly string[];
  /** Entries of answering nodes that the newest leader lacks. A node discards them when it follows that leader. */
  readonly atRisk: readonly { readonly node: NodeId; readonly shard: number; readonly entries: number }[];
  /** Lost writes whose values no answering node has: runs of positions, each with a disk that had them. */
  readonly unreadable: readonly UnreadableView[];
  /** Lost writes whose clients were told `unknown`. A client got `ok` later only if it repeated the write. */
  readonly timedOut: readonly Pick<UnreadableView, 'shard' | 'first' | 'count'>[];
  /** The last position of each epoch that is known to have been acknowledged: `1@n1/12`, or `1=1@n2/4` in shard 1. */
  readonly upTo: readonly string[];
  /** For past epochs, in the same form: the settings rule out that a later write of the epoch was acknowledged. */
  readonly atMost?: readonly string[];
}

export interface UnreadableView {
  /** `n1`, or `n1.2` for the second disk of n1. */
  readonly disk: string;
  readonly shard: number;
  readonly first: string;
  readonly count: number;
  /** Null: the writes may have been acknowledged. */
  readonly acknowledged: true | null;
}

/** The automatic failovers since `up` or `reset`. */
export interface FailoversView {
  readonly count: number;
  readonly unnecessary: number;
  /** The newest ones, the oldest of them first. */
  readonly list: readonly FailoverView[];
}

/** One automatic failover, with the duration of each phase. A duration is null until the new leader has reported it. */
export interface FailoverView {
  readonly shard: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly epoch: string;
  /** The setting `failover` at that time. */
  readonly by: string;
  readonly detectionMs: number | null;
  readonly choiceMs: number;
  readonly reconfigurationMs: number | null;
  /** True if the old leader's process was alive all the time: it was only slow, paused or cut off. */
  readonly unnecessary: boolean;
}

export interface LeaderView {
  readonly id: NodeId;
  readonly shard: number;
  readonly epoch: EpochView;
  /** False if another leader of the shard has a higher epoch. The selector `@leader.old` means such leaders. */
  readonly newest: boolean;
}

/**
 * While no leader answers: the part of the furthest log that a replica has not received. That log may be known only from
 * the last answer of a node that is down or wiped, and it may have grown after that answer.
 */
export interface ShortfallView {
  /** The node that had the log. */
  readonly node: NodeId;
  /** In the unit of `behind`; never 0. */
  readonly atLeast: number;
}

/**
 * How far a node is behind the newest leader that answered. All fields are null if this node or every leader did not
 * answer.
 */
export interface LagView {
  /** The number of entries in the leader's log that this node's log lacks. */
  readonly entries: number | null;
  readonly bytes: number | null;
  /** For how long the leader has had an entry that this node has not received, in ms; 0 if there is none. */
  readonly receivedMs: number | null;
  readonly appliedMs: number | null;
  /** True if the node's log has entries that the leader's log lacks. The node will discard them. */
  readonly forked: boolean | null;
}
