/**
 * Two facts about replicas that a load adds to the cluster's events (`Happening`) in its history: the replication lag
 * of each replica, and that a repair ran before the final reads.
 */
import type { Happening } from './setup.ts';

/** The time from the acknowledgement of a write until one replica had it, for a sample of the writes of a load. */
export interface ReplicaVisibility {
  readonly node: string;
  readonly sampled: number;
  /** The sampled writes that the replica was not seen to have when the load ended. The times leave them out. */
  readonly unseen: number;
  /** In ms, like the next two. */
  readonly p50: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

export function recordVisibility({ node, ...fields }: ReplicaVisibility): Happening {
  return { name: 'visibility', node, fields };
}

export function readVisibility(happened: readonly Happening[]): readonly ReplicaVisibility[] {
  return happened.flatMap(({ name, node, fields }) =>
    name === 'visibility' ? [{ node, ...fields } as unknown as ReplicaVisibility] : [],
  );
}

/** All replicas were compared after the last operation, and before the final reads. */
export const finalRepair: Happening = { name: 'final-repair', node: null, fields: {} };
