import type { DeletionVerdicts } from '../../causality/deletions.ts';
import type { NodeId } from '../../node-id.ts';
import type { SharingStatus } from '../agreement.ts';
import type { PartitionSummary } from '../stale-replicas.ts';

/** The status of a database server in a cluster without a leader. */
export interface QuorumStatus extends SharingStatus {
  /** False while the digests and the counts do not cover all of the server's data yet. */
  readonly isAudited: boolean;
  /** A difference that replication cannot repair, as a clause after the node's name; null if there is none. */
  readonly divergence: string | null;
  /** The number of keys that have several values on this server. */
  readonly siblings: number;
  readonly deletions?: DeletionVerdicts;
  /** The servers place their data themselves, so `homes` names the nodes that store each partition. Null: all nodes. */
  readonly partitions: readonly (PartitionSummary & { readonly homes: readonly NodeId[] | null })[];
  /** The number of writes that the server has stored. Only its growth has a meaning. */
  readonly stored: number;
}
