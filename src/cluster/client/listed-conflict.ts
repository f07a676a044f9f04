import type { NodeId } from '../../replication/node-id.ts';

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
  /** The write was acknowledged, but the result does not show it. */
  readonly lost: boolean;
}
