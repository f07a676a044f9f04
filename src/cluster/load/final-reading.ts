import { someOf } from '../../lib/text.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { FinalPage } from '../../verify/workloads/workload.ts';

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
