import type { Snapshot } from '../../model/snapshot.ts';
import type { ReplicaVisibility } from '../../verify/history/replica-facts.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { OkAnswer } from './node-connection.ts';
import { someOf } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { FinalPage } from '../../verify/history/value.ts';
import type { EventName } from '../../replication/events/event.ts';

/** The rules for loads that depend on the mode. */
export interface LoadRules {
  /** Chooses the final reads, once the nodes agree or the time for that is over. Absent: each node is read by itself. */
  planFinals?(snapshot: Snapshot, cluster: ClusterConnection): FinalPlan;
  /** For `--repair`. True if all replicas must be equal afterwards. */
  repairAtEnd?(cluster: ClusterConnection, settleMs: number, mustEnd: () => boolean): Promise<boolean>;
  watchWrites?(snapshot: () => Promise<Snapshot>): WriteWatch;
  /** The events that can end a promise, besides those that `endsPromises` knows for the mode. */
  readonly endingEvents?: readonly EventName[];
}

/** Measures when the replicas have the writes of a load. */
export interface WriteWatch {
  onAcknowledged(key: string, answer: Pick<OkAnswer, 'at' | 'holders'>): void;
  end(): Promise<readonly ReplicaVisibility[]>;
}

/** Nodes whose final values are read together. */
export interface FinalReading {
  /** Null stands for the joined contents of all nodes. */
  readonly nodes: readonly (NodeId | null)[];
  /**
   * Reads the values under a prefix for each of `nodes`, in the same order; null if the values of a node are not known.
   */
  read(prefix: string): Promise<readonly (FinalPage | null)[]>;
}

export interface FinalPlan {
  readonly readings: readonly FinalReading[];
  /**
   * The reason why values may not be final or complete, as a clause. Null: they are, or the list of nodes that were
   * read says enough.
   */
  readonly doubt: string | null;
}

/** The doubt for a mode in which every node takes writes; null if all nodes answer. */
export function doubtSilentNodes({ nodes }: Snapshot): string | null {
  const silent = nodes.filter(({ role }) => role === null).map(({ id }) => id);
  return silent.length === 0
    ? null
    : `${someOf(silent)} did not answer, and may have writes that no other node has`;
}
