/**
 * The results of `replab conflicts`, in the three forms that engines with several writers can give: full versions (the built-in
 * nodes), revisions (CouchDB), or only the errors at which replication has halted (SQL servers).
 */
import type { NodeId } from '../../replication/node-id.ts';
import type { ClusterConnection } from './cluster-connection.ts';

/** Writes of one key that were made without knowledge of each other. */
export interface ListedConflict {
  readonly key: string;
  /** `open`: reads show several values. `replaced`: a later write has ended it. `diverged`: nodes resolved it differently. */
  readonly state: 'resolved' | 'open' | 'replaced' | 'diverged';
  readonly versions: readonly ConflictVersion[];
  /** The values that reads showed afterwards. */
  readonly result: readonly string[];
  /** How it was resolved, as a clause. */
  readonly resolution: string;
  readonly error: string | null;
  readonly seenBy: readonly NodeId[];
}

export interface ConflictVersion {
  /** The position of the write. */
  readonly at: string;
  /** Null for a deletion. */
  readonly value: string | null;
  /** For a conflict-free type: the operation in words. */
  readonly edit: string | null;
  readonly node: NodeId;
  readonly region: string;
  readonly user: string | null;
  /** By the wall clock of that node, in ms. */
  readonly time: number;
  /** The time that last-write-wins compared, in ms. A hybrid clock counts fractions. Null if no time has decided. */
  readonly timestamp: number | null;
  /** The write was acknowledged, but the result does not show its value. A loser with the winner's value is not lost. */
  readonly lost: boolean;
}

export interface ConflictSearch {
  /** Null: all keys. */
  readonly key: string | null;
  readonly cluster: ClusterConnection;
  progress(line: string): void;
}

/** The conflicts of nodes that keep versions. */
export interface VersionConflicts {
  readonly kind: 'versions';
  readonly conflicts: readonly ListedConflict[];
  /** The reasons why the list may be incomplete, as clauses. */
  readonly doubts: readonly string[];
}

/** The values that some nodes keep side by side for a key. */
export interface RevisionConflict {
  readonly key: string;
  readonly state: 'open';
  /** The winner is last. */
  readonly versions: readonly { readonly revision: string; readonly value: string; readonly wins: boolean }[];
  readonly result: readonly string[];
  readonly seenBy: readonly NodeId[];
}

/** The conflicts of servers that keep revisions. A key comes more than once if nodes have different siblings of it. */
export interface RevisionConflicts extends Pick<VersionConflicts, 'doubts'> {
  readonly kind: 'revisions';
  readonly conflicts: readonly RevisionConflict[];
}

export type FoundConflicts = VersionConflicts | RevisionConflicts | HaltConflicts;

/** `halts`: `node` has stopped applying the changes of `from`. `counted`: the server's own counters of conflicts. */
export interface HaltConflicts {
  readonly kind: 'halts';
  readonly halts: readonly { readonly node: NodeId; readonly from: NodeId; readonly reason: string }[];
  /** Null if the engine has no counters. */
  readonly counted:
    | readonly { readonly node: NodeId; readonly kind: string; readonly count: number }[]
    | null;
}
