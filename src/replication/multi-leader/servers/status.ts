import type { NodeId } from '../../node-id.ts';
import type { ReplicaStatus } from '../../protocol.ts';

/**
 * The status of one database server that takes writes and copies those of others. It must not change while nothing
 * happens, because the digest is computed only then. `stopped` stays null at a halt: the server still serves clients.
 */
export interface MeshStatus extends ReplicaStatus {
  /** The position of its own writes, in the unit of the engine. It may also grow for other reasons. */
  readonly written: number;
  /** For each other origin, the `written` up to which reads here show its writes. A missing origin counts as 0. */
  readonly applied: Readonly<Record<NodeId, number>>;
  /** The nodes from which it is set up to copy. */
  readonly sources: readonly MeshSource[];
  /** The conflicts that the engine has counted here, by its own name for their kind; null if it counts none. */
  readonly conflicts: Readonly<Record<string, number>> | null;
  /** The updates of other nodes that it has skipped because their row was missing, if the engine counts them. */
  readonly skippedUpdates?: number;
  /** Changes whenever the data change. With it, the digest stays valid while the rest of the status changes. */
  readonly dataVersion?: string;
  /** A hash of all data; null if it is not known. The host of the server fills it in. */
  readonly digest: string | null;
  /** For an engine with `keepsRevisions`. Its `written` counts all that it stores, and the observer finds `applied`. */
  readonly held?: HeldRevisions;
}

export interface HeldRevisions {
  /** The only database that the servers copy from each other. */
  readonly database: string;
  /** The other databases of this server. */
  readonly unreplicated: readonly string[];
  /** For each key, the ids of its leaves and of their ancestors. */
  readonly keys: ReadonlyMap<
    string,
    { readonly revs: readonly string[]; readonly replaces: readonly string[] }
  >;
}

export interface MeshSource {
  readonly node: NodeId;
  /** The connection works. The engine must notice a silence within about `election-timeout`. */
  readonly isHeard: boolean;
  /** The engine's error, in one line, if it cannot apply the next transaction from this source. */
  readonly halt: string | null;
  /** False if `manualFix` names a better remedy than `skip`. */
  readonly needsSkip?: boolean;
  readonly manualFix?: string | undefined;
}
