import type { NodeId } from '../node-id.ts';
import type { Cell, ClusterReport, ShownReplica } from './observer.ts';

/** The facts about a mode that the picture of a cluster needs. A replica is one that has answered. */
export interface ModePicture {
  /** What `behind` counts, in the singular, such as `entry` or `byte`. Absent in a mode without a log. */
  readonly lagUnit?: string;
  /** A clause about what a failover loses, if that does not depend on the lag; else null. */
  describeFailover?(options: ClusterReport['options']): string | null;
  /** With these options, a replica applies an entry only some time after it has stored it. */
  defersApplying?(options: ClusterReport['options']): boolean;
  sketch(replica: ShownReplica, options: ClusterReport['options']): ReplicaSketch;
  /** The notes that the settings give a follower, also one that does not answer. */
  listSetNotes?(id: NodeId, options: ClusterReport['options']): readonly Cell[];
  /** Whether the replica has applied the write at this position, provided that it is not lost. Null: not known. */
  hasWrite?(replica: ShownReplica, at: string): boolean | null;
}

export interface ReplicaSketch {
  readonly epoch?: number;
  /** The node whose log it copies; null if it knows none. */
  readonly follows?: NodeId | null;
  /** The applied part of its log. `behind` of the replica has the same unit. */
  readonly log?: { readonly length: number; readonly unit: string; readonly isForked: boolean };
  /** The part of the leader's log that it has not even received, and that a failover to it would lose. */
  readonly unreceived?: number | null;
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
  readonly notes: readonly Cell[];
}

/** A note that the picture shows only while `isTrue`. */
export function noteIf(isTrue: boolean, text: string): readonly Cell[] {
  return isTrue ? [{ text, paint: 'caution' }] : [];
}
