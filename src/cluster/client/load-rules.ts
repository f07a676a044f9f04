/**
 * The contract through which a mode adapts `replab load`. A load ends with *final reads*: it reads every key at the nodes, so
 * that checkers can find lost writes and divergence. By default each node has all keys and is read alone. A mode in which
 * that does not hold, such as the leaderless one, plans its own final reads.
 */
import type { Snapshot } from '../../model/snapshot.ts';
import type { WriteOutcomes } from '../../verify/history/operation.ts';
import type { ReplicaVisibility } from '../../verify/history/replica-facts.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { OkAnswer } from './node-connection.ts';
import { someOf } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { FinalPage } from '../../verify/history/value.ts';
import type { EventName } from '../../replication/events/event.ts';

export interface LoadRules {
  /** Chooses the final reads, once the nodes agree or the time for that is over. Absent: each node is read by itself. */
  planFinals?(snapshot: Snapshot, cluster: ClusterConnection): FinalPlan;
  /** For `--repair`. True if all replicas must be equal afterwards. */
  repairAtEnd?(cluster: ClusterConnection, settleMs: number, mustEnd: () => boolean): Promise<boolean>;
  /** What has become of the writes in the history of a load. For nodes that have a common log, but cannot list its epochs. */
  findWriteOutcomes?(cluster: ClusterConnection, load: string): Promise<WriteOutcomes | undefined>;
  watchWrites?(cluster: ClusterConnection): WriteWatch;
  /** The events that can end the cluster's consistency guarantees, besides those that `endsPromises` knows. */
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
  /** Reads the values under a prefix for each of `nodes`, in the same order; null for a node whose values are not known. */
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

/** `FinalPlan.doubt` for a mode in which every node takes writes; null if all nodes answer. */
export function doubtSilentNodes({ nodes }: Snapshot): string | null {
  const silent = nodes.filter(({ role }) => role === null).map(({ id }) => id);
  return silent.length === 0
    ? null
    : `${someOf(silent)} did not answer, and may have writes that no other node has`;
}
