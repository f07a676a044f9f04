import type { DeletionVerdicts } from '../../causality/deletions.ts';
import type { NodeId } from '../../node-id.ts';
import type { ReplicaStatus } from '../../protocol.ts';
import type { SlotStatus } from '../../status/inactive-slots.ts';

/**
 * The status of one server of a *mesh*: database servers that all take writes, and copy those of others. The status of
 * an idle server must stay the same, because the digest is computed only while the status does not change. `stopped`
 * stays null when replication halts, because the server still serves clients.
 */
export interface MeshStatus extends ReplicaStatus, SlotStatus {
  /** The position of its own writes, in the unit of the engine. It may also grow for other reasons. */
  readonly written: number;
  /** For each other server, the `written` up to which reads here show that server's writes. A missing server counts as 0. */
  readonly applied: Readonly<Record<NodeId, number>>;
  /** Only if `written` also grows without writes: for each other server, the position of its last write that has arrived. */
  readonly lastWrites?: Readonly<Record<NodeId, number>>;
  /** The nodes from which it is set up to copy. */
  readonly sources: readonly MeshSource[];
  /** The conflicts that the engine has counted here, by its own name for their kind; null if it counts none. */
  readonly conflicts: Readonly<Record<string, number>> | null;
  /** The updates of other nodes that it has skipped because their row was missing. `lastWrites` does not show these. */
  readonly skippedUpdates?: number;
  /** Changes whenever the data change. If it is given, changes of other fields do not invalidate the digest. */
  readonly dataVersion?: string;
  /** A hash of all data; null if it is not known. The host of the server fills it in. */
  readonly digest: string | null;
  /**
   * Only for an engine that keeps revisions, as CouchDB does. There `written` counts all that the server stores, and the
   * observer derives `applied` from the revisions.
   */
  readonly held?: HeldRevisions;
}

export interface HeldRevisions {
  /** The only database that the servers copy from each other. */
  readonly database: string;
  /** The other databases of this server. */
  readonly unreplicated: readonly string[];
  readonly deletions?: DeletionVerdicts;
  /** For each key, the ids of its newest revisions (`revs`), and of their ancestors (`replaces`). */
  readonly keys: ReadonlyMap<
    string,
    { readonly revs: readonly string[]; readonly replaces: readonly string[] }
  >;
}

/** A server from which this one copies. */
export interface MeshSource {
  readonly node: NodeId;
  /** The connection works. The engine must notice a silence within about `election-timeout`. */
  readonly isHeard: boolean;
  /** The engine's error, in one line, if it cannot apply the next transaction from this source. */
  readonly halt: string | null;
  /** False if `manualFix` names a better remedy than `skip`. */
  readonly needsSkip?: boolean;
  /** Advice for the user on how to end the halt. */
  readonly manualFix?: string | undefined;
}
