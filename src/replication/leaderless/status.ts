import type { NodeId } from '../node-id.ts';
import type { RepairCounts } from '../status/repair-counts.ts';
import type { SharingStatus } from './agreement.ts';

/**
 * Counts the hints of a node: the writes that it keeps for replicas that have missed them. The counts begin when the node
 * starts, and `created` is the sum of all others.
 */
export interface HintCounts {
  /** For each replica, the number of keys that wait for it. Replicas without hints are left out. */
  readonly held: Readonly<Record<NodeId, number>>;
  /** Includes the hints that the replica found on its disk. */
  readonly created: number;
  readonly delivered: number;
  readonly expired: number;
  /** Hints for a node that is no longer a replica of their key. Hints for the present replicas have replaced them. */
  readonly moved: number;
}

/** The newest round of anti-entropy that the operator has ordered. */
export interface RepairRound {
  readonly id: string;
  readonly running: boolean;
  /** This node has all that these peers had of the common partitions when the round began. */
  readonly complete: readonly NodeId[];
  readonly failed: readonly { readonly node: NodeId; readonly why: string }[];
  readonly counts: RepairCounts;
}

/** What a built-in leaderless node reports about itself. */
export interface LeaderlessStatus extends SharingStatus {
  /** The number of versions that the node has made since its replica started. */
  readonly written: number;
  /** How often a read has brought this node versions that it lacked, since its replica started. */
  readonly repairs: number;
  /** The number of versions that the node has seen lose a conflict, since its replica started. */
  readonly discarded: number;
  /** The peers that the node has heard since its replica started. It cannot know yet whether the others live. */
  readonly heard: readonly NodeId[];
  /** The number of the layout (the list of the cluster's nodes) that the replica uses. */
  readonly layout: number;
  /** The number of deleted keys that still have a row. */
  readonly tombstones: number;
  /** The number of partitions that have moved to other nodes, and that this node has yet to drop. */
  readonly leftover: number;
  readonly hints: HintCounts;
  readonly round: RepairRound | null;
  /** The sums of all rounds since the replica started. */
  readonly antiEntropy: RepairCounts & { readonly rounds: number };
}
