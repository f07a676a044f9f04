/**
 * What a mode tells the *picture*, the drawing of a cluster in `watch` and in labs. The picture knows no mode. Each mode
 * turns the fields of a replica into a *sketch*, which has only the facts that can be drawn.
 *
 * For example, a follower's sketch has its epoch, its leader and the length of its log. A leaderless one has its hints.
 */
import type { NodeId } from '../node-id.ts';
import type { Cell, ClusterReport, ShardReport, ShownReplica } from './observer.ts';

/** The functions get only replicas that have answered. */
export interface ModePicture {
  /** What `behind` counts, in the singular, such as `entry` or `byte`. Absent in a mode without a log. */
  readonly lagUnit?: string;
  /** A position of the log as the engine writes it, such as the LSN `0/1331AC0`. The default is the number. */
  formatPosition?(position: number): string;
  /** A clause about what a failover loses, if that does not depend on the lag; else null. */
  describeFailover?(options: ClusterReport['options']): string | null;
  /** The followers that could lead if the leader failed now, the one that loses least first. Only with a single leader. */
  listFailoverCandidates?(shard: ShownShard): readonly Heir[];
  /** The share of all keys that a node keeps, on average. The default is 1. */
  measureShareOfKeys?(options: ClusterReport['options'], nodes: readonly NodeId[]): number;
  /** With these options, a replica applies an entry only some time after it has stored it. */
  defersApplying?(options: ClusterReport['options']): boolean;
  sketch(replica: ShownReplica, options: ClusterReport['options'], leader?: ShownReplica): ReplicaSketch;
  /** The notes that the settings give a follower, also one that does not answer. */
  listSetNotes?(id: NodeId, options: ClusterReport['options']): readonly Cell[];
  /** Whether the replica has applied the write at this position, provided that it is not lost. Null: not known. */
  hasWrite?(replica: ShownReplica, at: string): boolean | null;
}

/** One shard of a snapshot, and its network. */
export interface ShownShard extends Pick<ShardReport, 'writers' | 'compared'> {
  /** The fields of `ModeFields.cluster`. */
  readonly cluster: ClusterReport['cluster'];
  /** The replicas that answer, each with the `id` of its node. */
  readonly replicas: readonly ShownReplica[];
  /** Whether messages pass between two nodes, in both directions. */
  reaches(a: NodeId, b: NodeId): boolean;
}

/** A follower that could take over from the leader. */
export interface Heir {
  readonly id: NodeId;
  /** The part of the leader's log that it has not even received. It is a lower bound, because that log may have grown. */
  readonly loses: number;
  /** Under synchronous replication: it has every acknowledged write, so `loses` has only unacknowledged ones. */
  readonly hasAcknowledged: boolean;
  /** Its data differ from those of the leader, and a failover to it would make them the cluster's. */
  readonly hasDiverged: boolean;
}

/** The kind `lag` repeats `behind`, so a view that has a column for the lag leaves the note out. */
export type ReplicaNote = string | (Exclude<Cell, string> & { readonly kind?: 'lag' });

export interface ReplicaSketch {
  readonly epoch?: number;
  /** The node whose log it copies; null if it knows none. */
  readonly follows?: NodeId | null;
  /** The applied part of its log. `behind` of the replica has the same unit. */
  readonly log?: { readonly length: number; readonly unit: string; readonly isForked: boolean };
  /** The end of its log, with the part that it has not applied yet. */
  readonly logEnd?: number;
  /** The part of its forked log after the fork. Known only if the sketch got the leader. */
  readonly toDiscard?: number;
  /**
   * How far it is behind, where `behind` does not say that. Absent: it does.
   * - Exact: a follower whose leader answers.
   * - A lower bound: a silent leader had 101 entries more, or a leaderless replica lacks 282 writes. That can be 0 for a
   *   replica whose data only differ.
   * - Null: it is not known, or the log has forked, so that waiting does not help.
   */
  readonly lag?: { readonly amount: number; readonly isLowerBound: boolean } | null;
  /** While no leader answers: how far the leader's log is known to have come. */
  readonly silentLeaderEnd?: number;
  /** With several writers: its position in the writes of each origin. Without a log, it knows only its own. */
  readonly have?: Readonly<Record<string, number>>;
  /** For how long it has been behind. */
  readonly lagMs?: number | null;
  /** The number of writes that it holds for each replica that has missed them. */
  readonly hints?: Readonly<Record<NodeId, number>>;
  /** How many hints it has dropped since its start, because they were too old. */
  readonly expiredHints?: number;
  /** How often it has got versions that it lacked, and how many keys its anti-entropy has copied. */
  readonly repairs?: { readonly received: number; readonly copied: number };
  readonly conflicts?: number;
  /** The number of changes that wait for their causes. */
  readonly heldBack?: number;
  readonly isOffline?: boolean;
  /** It copies only the published part of the data. */
  readonly hasSubset?: boolean;
  /** Anything else that is unusual, in two or three words each. */
  readonly notes: readonly ReplicaNote[];
}

/** A note that the picture shows only while `isTrue`. */
export function noteIf(isTrue: boolean, text: string, kind?: 'lag'): readonly ReplicaNote[] {
  return isTrue ? [{ text, paint: 'caution', ...(kind && { kind }) }] : [];
}

/** The lag of a replica in the unit of the log; null if it is not known. */
export function readLag({ lag }: ReplicaSketch, behind: number | null): number | null {
  return lag === undefined ? behind : (lag?.amount ?? null);
}
